import { type AloneNews, type AloneResult, trainAlone } from '@murmuration/run';
import type { Command } from 'commander';
import { stopOnSignals } from '../terminal/signals.ts';
import { createTimedLine } from '../terminal/timed-line.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { comparisonInWords } from '../words/comparison-in-words.ts';
import { readingLine } from '../words/download-in-words.ts';
import { wholeNumber, withJson, withStore } from './options.ts';

interface AloneOptions {
  readonly store: string;
  readonly json: boolean;
  readonly threads: number;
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

async function runAlone({ store, json, threads }: AloneOptions): Promise<void> {
  const stop = new AbortController();
  const signals = stopOnSignals(() => stop.abort());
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
      signal: stop.signal,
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
    signals.dispose();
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
    .action(runAlone);
}
