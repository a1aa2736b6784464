import { hasLocalStatistics } from '@murmuration/run';
import { printError } from '../print-error.ts';

/** Warns if the run's model is not the same at every peer. */
export async function warnOfStatistics(store: string): Promise<void> {
  // The command itself reports a data directory that cannot be read.
  if (!(await hasLocalStatistics(store).catch(() => false))) return;
  printError(
    'Warning: this model differs from peer to peer, because the run does not share its batch-normalization ' +
      'statistics. An observer or a peer with --privacy has the initial ones, and its model may be useless. Use the ' +
      'data directory of a peer that trained, or create a new run, which shares them.',
  );
}
