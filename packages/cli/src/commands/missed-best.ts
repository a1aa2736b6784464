import { FactError } from '@murmuration/base';
import { type BestRound, bestRound } from '@murmuration/run';
import { lossInWords } from '@murmuration/system/command';
import type { Command } from 'commander';
import { printError } from '../print-error.ts';

/** Why `--best` may not give the best model. Nothing where it does, or gives none. */
export function missedBestInWords({ best, available, unit, isPooled }: BestRound): string | undefined {
  if (available && isPooled)
    return (
      `--best uses round ${available.round}, chosen by this peer's validation split alone. The model is fitted to the samples of all peers, ` +
      "so one peer's loss may rise while it improves, and an early round may be miscalibrated. Omit --best to use the latest round."
    );
  if (!available || available.round === best.round) return undefined;
  return (
    `--best uses round ${available.round} (${lossInWords(available.loss, unit)}), not round ${best.round} (${lossInWords(best.loss, unit)}), ` +
    'which was not saved and cannot be recomputed. Compare it with the latest round in `murmur best`. A higher --daily-writes saves more rounds.'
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
