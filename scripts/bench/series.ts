/** `all` and `release`: benchmarks one after another, each in its own process. A failure does not stop the others. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { installInto, packInto } from '../install-package.ts';
import { keepDefault } from './kept-results.ts';
import { writePage } from './pages.ts';
import { installPeft } from './pythons.ts';
import { startRecording } from './record.ts';
import { rivalPackages } from './tables/setup.ts';

type Words = readonly string[];

const takeData = ['confidential', 'retention', 'classifiers', 'speech'];
const takePython = 'confidential knowledge tables secure classifiers speech rivals'.split(' ');
const takeMurmur = [...takePython, 'retention', 'homes', 'parts', 'large'];
const text = { type: 'string' } as const;

async function succeeds(name: string, options: Words): Promise<boolean> {
  console.log(`\n${name} ${options.join(' ')}`);
  const words = [...process.execArgv, join(import.meta.dirname, '../bench.ts'), name, ...options];
  const child = spawn(process.execPath, words, { stdio: 'inherit' });
  const forward = (): void => void child.once('exit', () => process.exit(1)).kill();
  process.once('SIGTERM', forward);
  const [code] = await once(child, 'close');
  process.off('SIGTERM', forward);
  return code === 0;
}

/** Calls `run` for each benchmark among `positionals`, or all, with its data and a Python that is installed once. */
async function runEach(
  known: Words,
  positionals: Words,
  python: string | undefined,
  run: (name: string, data: Words, python: () => Words, scratch: string) => Promise<boolean>,
): Promise<void> {
  const named = positionals.filter((word) => known.includes(word));
  const names = named.length > 0 ? named : known;
  const [data, ...others] = positionals.filter((word) => !known.includes(word));
  const unknown = data && !existsSync(data) ? data : others[0];
  if (unknown) throw new Error(`Expected one data folder and some of ${known.join(', ')}, got ${unknown}.`);
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-series-'));
  process.once('exit', () => removeTree(scratch));
  function pythonFor(name: string): Words {
    if (!takePython.includes(name) && name !== 'large') return [];
    python ??= installPeft(join(scratch, 'python'), 'flwr==1.47.0', 'pillow', 'onnx', ...rivalPackages);
    if (name !== 'large') return ['--python', python];
    // Its peers start their trainer by name.
    process.env.PATH = dirname(python) + delimiter + process.env.PATH;
    return [];
  }
  const outcomes: Record<string, object> = {};
  for (const name of names) {
    const startedMs = performance.now();
    const own = data && takeData.includes(name) ? [resolve(data)] : [];
    const passed = await run(name, own, () => pythonFor(name), scratch);
    outcomes[name] = { passed, seconds: Math.round((performance.now() - startedMs) / 1_000) };
    if (!passed) process.exitCode = 1;
  }
  console.table(outcomes);
}

export async function runAll(known: Words, args: string[]): Promise<void> {
  const options = { quick: { type: 'boolean' }, murmur: text, python: text } as const;
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  if (!values.quick) throw new Error('all runs only the quick forms. Pass --quick, or use release.');
  await runEach(known, positionals, values.python, (name, data, python, scratch) => {
    const at = (folder: string): string => join(scratch, folder);
    const words = [...data, '--quick', '--json', ...python()];
    if (!takeMurmur.includes(name)) return succeeds(name, words);
    values.murmur ??= installInto(at('installed'), packInto(at('packed')), at('npm'));
    return succeeds(name, [...words, '--murmur', values.murmur]);
  });
}

export async function runRelease(args: string[]): Promise<void> {
  const options = { python: text, xquad: text };
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  if (values.xquad && !existsSync(values.xquad)) throw new Error(`--xquad: ${values.xquad} does not exist.`);
  // Each stage includes those before it, so that a page gets its first columns hours before the last.
  const stages: Readonly<Record<string, readonly Words[]>> = {
    confidential: [
      ['--jobs', 'skill'],
      ['--jobs', 'skill,language'],
      ['--jobs', 'skill,language,alike,snips'],
      ['--skip', 'private/alone,private/pooled'],
    ].map((words) => [...words, '--keep', keepDefault]),
    knowledge: [[], ...(values.xquad ? [['--xquad', values.xquad]] : [])],
    retention: [[]],
    tables: [[]],
    homes: [[]],
    lifetime: [[]],
    crowd: [[]],
  };
  await runEach(Object.keys(stages), positionals, values.python, async (name, data, python) => {
    if (takeData.includes(name) && data.length === 0)
      throw new Error(`${name} has no data. Pass their folder: see docs/internals/releasing.md.`);
    const own = (stages[name] ?? []).map((words) => [...data, ...words]);
    const finished = own.findLastIndex((words) => startRecording(name, words).isFinished);
    await writePage(name);
    for (const words of own.slice(finished + 1))
      if (!(await succeeds(name, [...words, ...python(), '--record']))) return false;
    return true;
  });
}
