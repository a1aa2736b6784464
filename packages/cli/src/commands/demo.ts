import { exitCodes, stopOnSignals } from '@murmuration/system/command';
import { type Command, Option } from 'commander';
import { languages } from '../demo/defaults.ts';
import type { DemoOptions } from '../demo/demo.ts';
import { createDemoView, type DemoView } from '../demo/demo-view.ts';
import { describeResult, resultOf } from '../demo/result.ts';
import { wholeNumber, withJson } from './options.ts';

interface DemoCommandOptions {
  readonly json: boolean;
  readonly steps?: number;
  readonly solo: 'one' | 'all' | 'none';
  readonly directory: string;
  readonly parts?: boolean;
}

export function addDemo(program: Command): void {
  withJson(program.command('demo'))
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
    .addOption(
      new Option(
        '--parts',
        'instead, six peers build one model from a trunk and a part for each language',
      ).conflicts('solo'),
    )
    .option(
      '--directory <directory>',
      'directory for the texts, the data directories and the model',
      'murmuration-demo',
    )
    .addHelpText(
      'after',
      `
Examples:
  murmur demo --solo all
  murmur demo --parts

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

interface Show {
  readonly view: DemoView;
  readonly json: boolean;
}

/** Prints the result, and returns whether all was as it should be, as does `playParts`. */
async function playRun(
  options: DemoOptions,
  { view, json }: Show,
  solo: readonly string[],
): Promise<boolean> {
  const [{ Demo }, { measure }] = await Promise.all([
    import('../demo/demo.ts'),
    import('../demo/measure.ts'),
  ]);
  const run = await new Demo(options, view).run();
  const measured = await measure(run, {
    directory: options.directory,
    solo,
    languages: [...languages.founders, languages.late],
    onProgress: (text) => view.onProgress(text),
  });
  const result = resultOf(run, measured);
  view.close();
  console.log(json ? JSON.stringify(result) : `\n${describeResult(result, solo)}`);
  return result.equal;
}

async function playParts(options: DemoOptions, { view, json }: Show): Promise<boolean> {
  const [{ PartsDemo }, { describePartsResult }] = await Promise.all([
    import('../demo/parts-demo.ts'),
    import('../demo/parts-result.ts'),
  ]);
  const result = await new PartsDemo(options, view).run();
  view.close();
  console.log(json ? JSON.stringify(result) : `\n${describePartsResult(result)}`);
  return result.isRecovered && result.isWithdrawalExact;
}

async function runDemo(options: DemoCommandOptions): Promise<void> {
  const { directory, steps, json, parts, solo } = options;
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
    await (await import('@murmuration/training')).loadRuntime();
    const demo = { directory, steps, signal: abort.signal };
    const show = { view, json };
    const isGood = await (parts ? playParts(demo, show) : playRun(demo, show, soloLanguages(solo)));
    process.exitCode = isGood ? exitCodes.success : exitCodes.failure;
  } finally {
    view.close();
    stopped.resolve();
    signals.dispose();
  }
}
