import { type Command, Option } from 'commander';
import { languages } from '../demo/defaults.ts';
import { createDemoView } from '../demo/demo-view.ts';
import { describeResult, resultOf } from '../demo/result.ts';
import { exitCodes } from '../exit-codes.ts';
import { stopOnSignals } from '../terminal/signals.ts';
import { wholeNumber, withJson } from './options.ts';

interface DemoCommandOptions {
  readonly json: boolean;
  readonly steps?: number;
  readonly solo: 'one' | 'all' | 'none';
  readonly directory: string;
}

export function addDemo(program: Command): void {
  withJson(program.command('demo'))
    .summary('run a demo with four peers on this machine (about 4 minutes)')
    .description(
      'Train one model with four peers on this machine, each with text in its own language. Takes about ' +
        'four minutes.',
    )
    .option(
      '--steps <count>',
      'inner steps per peer (default: as many as fit into that time on this machine)',
      wholeNumber(20, 1_000_000),
    )
    .addOption(
      new Option('--solo <who>', 'how many peers also train a local-only baseline for comparison')
        .choices(['one', 'all', 'none'])
        .default('one'),
    )
    .option(
      '--directory <directory>',
      'directory for the texts, the data directories and the model',
      'murmuration-demo',
    )
    .addHelpText(
      'after',
      `
Example:
  murmur demo --solo all

Four processes find each other through one bootstrap address and the DHT, train,
exchange compressed deltas and certify every round. One is killed and restarted,
and a fifth joins late. The exit code is 1 if their state roots differ.`,
    )
    .action(runDemo);
}

function soloLanguages(solo: DemoCommandOptions['solo']): readonly string[] {
  if (solo === 'one') return languages.founders.slice(0, 1);
  return solo === 'all' ? [...languages.founders, languages.late] : [];
}

async function runDemo(options: DemoCommandOptions): Promise<void> {
  const solo = soloLanguages(options.solo);
  const { directory, steps, json } = options;
  const view = createDemoView({ quiet: json });
  const abort = new AbortController();
  const stopped = Promise.withResolvers<void>();
  const signals = stopOnSignals(
    () => {
      abort.abort();
      return stopped.promise;
    },
    json ? undefined : view.onEvent,
  );
  try {
    const [{ Demo }, { measure }, { loadRuntime }] = await Promise.all([
      import('../demo/demo.ts'),
      import('../demo/measure.ts'),
      import('@murmuration/training'),
    ]);
    await loadRuntime();
    const run = await new Demo({ directory, steps, signal: abort.signal }, view).run();
    const all = [...languages.founders, languages.late];
    const measured = await measure(run, {
      directory,
      solo,
      languages: all,
      onProgress: (text) => view.onProgress(text),
    });
    const result = resultOf(run, measured);
    view.close();
    console.log(json ? JSON.stringify(result) : `\n${describeResult(result, solo)}`);
    process.exitCode = result.equal ? exitCodes.success : exitCodes.failure;
  } finally {
    view.close();
    stopped.resolve();
    signals.dispose();
  }
}
