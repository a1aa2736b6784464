import { FactError } from '@murmuration/base';
import { type BestRound, bestRound } from '@murmuration/run';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';
import { lossInWords } from '../words/loss-in-words.ts';

/** Nothing where `--best` gives the best round, or none. */
export function missedBestInWords({ best, available, unit }: BestRound): string | undefined {
  if (!available || available.round === best.round) return undefined;
  return (
    `--best uses round ${available.round} (${lossInWords(available.loss, unit)}), not round ${best.round} (${lossInWords(best.loss, unit)}), ` +
    'which was not saved and cannot be replayed. Compare it with the latest round in `murmur best`. A higher --daily-writes saves more rounds.'
  );
}

/** A hook for every command with `--best`. The command itself reports a directory without a best round. */
export async function warnOfMissedBest(command: Command): Promise<void> {
  const { best, store, model } = command.opts();
  if (!best || model !== undefined) return;
  try {
    const missed = missedBestInWords(await bestRound(store));
    if (missed) printError(`Warning: ${missed}`);
  } catch (error) {
    if (!(error instanceof FactError)) throw error;
  }
}
