/** Runs one test file in a process of its own. */
import { join, relative } from 'node:path';
import { run } from 'node:test';
import { inspect } from 'node:util';

export interface Skip {
  readonly file: string;
  readonly name: string;
  readonly reason: string;
}

export interface FileResult {
  readonly file: string;
  readonly seconds: number;
  readonly passed: number;
  /** One text for each test that failed, or for the file if it crashed or ran out of time. */
  readonly failures: readonly string[];
  readonly skips: readonly Skip[];
  readonly printed: string;
}

const preload = new URL('../own-state.ts', import.meta.url).href;

export async function runFile(root: string, file: string, timeoutMs: number): Promise<FileResult> {
  const startedMs = performance.now();
  const failures: string[] = [];
  const skips: Skip[] = [];
  let passed = 0;
  let printed = '';
  const events = run({
    files: [join(root, file)],
    execArgv: ['--import', preload],
    signal: AbortSignal.timeout(timeoutMs),
  });
  for await (const { type, data } of events) {
    if (type === 'test:stdout' || type === 'test:stderr') printed += data.message;
    if (type === 'test:fail' && data.details.error.failureType !== 'subtestsFailed') {
      const { error } = data.details;
      const place = `${relative(root, data.file ?? file)}:${data.line}`;
      failures.push(`✖ ${data.name}\n  ${place}\n${inspect(error.cause ?? error)}\n`);
    }
    if (type !== 'test:pass') continue;
    const reason = data.skip ?? data.todo;
    if (reason !== undefined) skips.push({ file, name: data.name, reason: reason === true ? '' : reason });
    else if (data.details.type !== 'suite') passed++;
  }
  return { file, seconds: (performance.now() - startedMs) / 1_000, passed, failures, skips, printed };
}
