/** `murmur compare`, and `murmur alone`, which trains only its local-only baseline. */

import {
  type AloneNews,
  type AloneResult,
  compareModels,
  type ModelComparison,
  trainAlone,
} from '@murmuration/run';
import { counted, untilInterrupted } from '@murmuration/system/command';
import type { Command } from 'commander';
import { createTimedLine } from '../terminal/timed-line.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { comparisonInWords } from '../words/comparison-in-words.ts';
import { readingLine } from '../words/progress-in-words.ts';
import { collect, type StoreOptions, wholeNumber, withJson, withStore } from './options.ts';
import { type PersonalChoice, withProgress } from './personal-option.ts';

const barWidth = 40;

const names = {
  base: 'base model',
  alone: 'trained alone',
  shared: 'shared model',
  personal: 'personal model',
} as const;

const shown = ({ unit }: ModelComparison, loss: number): string =>
  (unit === 'tokens' ? loss / Math.LN2 : loss).toFixed(3);

function comparisonChart(comparison: ModelComparison): readonly string[] {
  const { losses } = comparison;
  const highest = Math.max(...Object.values(losses));
  return Object.entries(names).map(([key, name]) => {
    const loss = losses[key as keyof typeof names];
    const bar = '#'.repeat(Math.max(0, Math.round((barWidth * loss) / highest)));
    return `  ${name.padEnd(16)}${shown(comparison, loss).padStart(7)}  ${bar}`;
  });
}

function verdictInWords(comparison: ModelComparison): string {
  const { verdict, gain, margin } = comparison;
  const gap = `${shown(comparison, Math.abs(gain))} ± ${shown(comparison, margin)}`;
  const difference =
    gain === 0
      ? 'Your personal model has the same loss as the one trained alone.'
      : `Your personal model's loss is ${gap} ${gain > 0 ? 'lower' : 'higher'} than that of the one trained alone.`;
  const verdicts = {
    paid: 'Joining paid off.',
    'not-paid': 'Joining did not pay off on your own data.',
    unclear: 'Your held-out data are too few to tell whether joining paid off.',
  };
  return `${verdicts[verdict]} ${difference}`;
}

async function compare(
  options: PersonalChoice & { readonly json: boolean; readonly data?: string[] },
): Promise<void> {
  const comparison = await withProgress(options, (usual) => compareModels({ ...usual, data: options.data }));
  if (options.json) return console.log(JSON.stringify(comparison));
  const { unit, samples, round, caveat } = comparison;
  const metric = unit === 'tokens' ? 'Bits per byte' : 'Loss';
  sayWrapped(
    `${metric} after round ${round}, on ${counted(samples, 'held-out sample')} (lower is better):`,
    0,
  );
  console.log(`\n${comparisonChart(comparison).join('\n')}\n`);
  sayWrapped(verdictInWords(comparison), 0);
  const commands = unit === 'tokens' ? 'chat, serve' : 'predict';
  sayWrapped(
    comparison.losses.personal === comparison.losses.shared
      ? 'Your personal model equals the shared one, since no local checkpoint was better.'
      : `To use the personal model, pass --personal to ${commands}, eval or export.`,
    0,
  );
  if (caveat) sayWrapped(caveat, 0);
}

export function addCompare(program: Command): void {
  withJson(withStore(program.command('compare')))
    .description(
      'Show whether joining paid off: compare the base model, a model trained on your data alone, the shared ' +
        'model and your personal model on your validation split.',
    )
    .option(
      '-d, --data <path>',
      'test data that no peer has trained on, instead of the validation split; repeatable',
      collect,
    )
    .option('--threads <count>', 'CPU threads (default: half of the cores)', wholeNumber(1, 256))
    .addHelpText(
      'after',
      `
Example:
  murmur compare --store my-run

The first call takes up to twice as long as this peer has trained. Ctrl-C stops
it, and the next call resumes. A difference has its 95 % confidence interval.
Nothing leaves this machine.`,
    )
    .action(compare);
}

/** Says each comparison once. */
function createTeller(json: boolean): (result: AloneResult) => void {
  const said = new Map<string | undefined, number>();
  return ({ unit, curves }) => {
    for (const { set, comparison, alone } of curves) {
      if (!comparison || said.get(set) === comparison.round) continue;
      said.set(set, comparison.round);
      if (json) console.log(JSON.stringify({ set: set ?? null, unit, ...comparison }));
      else
        sayWrapped(comparisonInWords({ ...(set !== undefined && { set }), comparison, alone }, unit) ?? '');
    }
  };
}

function progressInWords(news: AloneNews): string | undefined {
  switch (news.kind) {
    case 'reading':
      return readingLine(news.progress);
    case 'opened':
      return 'training the local-only baseline';
    case 'trained':
      return `training the local-only baseline: round ${news.round} of ${news.newest}`;
    case 'waiting':
      return "the baseline has caught up with this peer's contributions; waiting for more";
    case 'measured':
      return undefined;
  }
}

async function runAlone(
  { store, json, threads }: StoreOptions & { readonly threads: number },
  signal: AbortSignal,
): Promise<void> {
  const tell = createTeller(json);
  const line = createTimedLine('opening the run');
  let newest: AloneResult | undefined;
  let isWaiting = false;
  const sayNewest = (): void => {
    const result = newest;
    if (result) line.giveWay(() => tell(result));
    newest = undefined;
  };
  try {
    const result = await trainAlone({
      directory: store,
      threads,
      signal,
      onNews(news) {
        if (news.kind === 'opened' && news.lost)
          line.tell('the saved baseline is missing or outdated; starting from the beginning');
        if (news.kind === 'opened' && news.round > 0 && !json)
          line.tell(`resuming after round ${news.round}`);
        if (news.kind === 'measured') newest = news.result;
        else isWaiting = news.kind === 'waiting';
        if (isWaiting) sayNewest();
        const words = progressInWords(news);
        if (words) line.show(words);
      },
    });
    line.close();
    tell(result);
    if (!json && !result.curves.some(({ comparison }) => comparison))
      sayWrapped(
        'There is nothing to compare yet. This peer evaluates the shared model every few rounds once it ' +
          "contributes, if it has a validation split or `--evaluate`. A pool's volunteer has no baseline.",
      );
  } finally {
    line.close();
  }
}

export function addAlone(program: Command): void {
  withJson(withStore(program.command('alone')))
    .description(
      "Train a local-only baseline: the run's initial model on this peer's data alone. Compare its loss " +
        'with that of the shared model.',
    )
    .option('--threads <count>', 'CPU threads', wholeNumber(1, 256), 1)
    .addHelpText(
      'after',
      `
Example:
  murmur alone --store my-run --threads 4

The baseline makes as many steps as the peer has contributed, at the lowest
priority, whether or not the peer is running. It needs as much memory as
training, and reads the peer's data again. Ctrl-C stops it, and the next call
resumes. The dashboard plots it beside the shared model. Nothing leaves this
machine.`,
    )
    .action((options) => untilInterrupted((signal) => runAlone(options, signal)));
}
