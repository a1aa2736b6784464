/** Runs test files one after another in one new process. */
import { join, relative } from 'node:path';
import { run } from 'node:test';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';

export interface Skip {
  readonly file: string;
  readonly name: string;
  readonly reason: string;
}

export interface FileResult {
  readonly file: string;
  seconds: number;
  cpuSeconds: number;
  passed: number;
  /** One text for each test that failed, or for the file if it crashed or ran out of time. */
  readonly failures: string[];
  readonly skips: Skip[];
  printed: string;
}

const loader = fileURLToPath(new URL('load-files.ts', import.meta.url));

/** `files` are paths from `root`. A file that takes longer than `timeoutMs` ends the process. */
export async function* runFiles(
  root: string,
  files: readonly string[],
  timeoutMs: number,
): AsyncGenerator<FileResult> {
  const results = files.map(
    (file): FileResult => ({
      file,
      seconds: 0,
      cpuSeconds: 0,
      passed: 0,
      failures: [],
      skips: [],
      printed: '',
    }),
  );
  const stop = new AbortController();
  const timer = setTimeout(() => stop.abort(new Error(`timed out after ${timeoutMs / 1_000} s`)), timeoutMs);
  const argv = files.map((file) => join(root, file));
  let isComplete = false;
  for await (const { type, data } of run({ files: [loader], argv, signal: stop.signal })) {
    const current = results[0] as FileResult;
    const { file } = current;
    if (type === 'test:stdout' || type === 'test:stderr') current.printed += data.message;
    if (type === 'test:diagnostic' && data.message.startsWith('Error: '))
      current.failures.push(`✖ ${file}\n${data.message}\n`);
    if (type === 'test:fail' && data.details.error.failureType !== 'subtestsFailed') {
      const { error } = data.details;
      const place = data.file === loader ? file : `${relative(root, data.file ?? file)}:${data.line}`;
      current.failures.push(`✖ ${data.name}\n  ${place}\n${inspect(error.cause ?? error)}\n`);
    }
    if (type !== 'test:pass') continue;
    const reason = data.skip ?? data.todo ?? data.expectFailure;
    if (reason !== undefined)
      current.skips.push({ file, name: data.name, reason: reason === true ? '' : reason });
    else if (data.file !== loader) current.passed += Number(data.details.type !== 'suite');
    else if (data.name.startsWith('seconds: ')) {
      current.seconds = Number(data.name.split(' ')[1]);
      current.cpuSeconds = Number(data.name.split(' ')[2]);
      // The last file stays current: it answers for how the process ends.
      isComplete = results.length === 1;
      if (isComplete) continue;
      timer.refresh();
      yield results.shift() as FileResult;
    }
  }
  clearTimeout(timer);
  if (!isComplete)
    for (const { file, failures } of results)
      failures.push(`✖ ${file}\nDid not finish: the process ended during ${results[0]?.file}.\n`);
  yield* results;
}
