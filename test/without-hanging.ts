import { runInNewContext } from 'node:vm';

const hangMs = 60_000;

/**
 * Runs synchronous work, and throws if it hangs: the `timeout` of a test cannot interrupt a loop or a regular
 * expression. Give it an input for which a wrong algorithm needs many minutes.
 */
export const withoutHanging = <Result>(work: () => Result): Result =>
  runInNewContext('work()', { work }, { timeout: hangMs });
