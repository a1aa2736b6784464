/** Early stopping: whose validation loss still improves, as the ledger knows it. */
import type { PeerId } from '@murmuration/base';
import type { Contribution } from '../block.ts';
import { improvingHeights } from '../defaults.ts';

/** A peer whose newest contribution, in the block of this height, has `improving`. */
export interface ImprovingPeer {
  readonly peer: PeerId;
  readonly height: number;
}

export interface ConvergencePart {
  /** Whose validation loss still improves; only in runs with early stopping. */
  readonly improving?: readonly ImprovingPeer[];
}

/** R141: Those who still improve after a block, sorted by peer. A peer that is gone keeps nobody training for long. */
export function nextImproving(
  { improving = [] }: ConvergencePart,
  height: number,
  contributions: readonly Contribution[],
): readonly ImprovingPeer[] {
  const heights = new Map(improving.map((known) => [known.peer, known.height]));
  for (const { author, testimony } of contributions.toSorted((a, b) => a.baseHeight - b.baseHeight))
    if (testimony?.improving) heights.set(author, height);
    else heights.delete(author);
  return [...heights]
    .filter(([, since]) => height - since < improvingHeights)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([peer, since]) => ({ peer, height: since }));
}

/** A successor begins with its predecessor's tokens, and without recent blocks. */
interface Progress extends ConvergencePart {
  readonly tokens: number;
  readonly recent?: readonly unknown[];
}

/** R141: Whether the run has trained, and nobody improves any more. */
export const hasConverged = ({ improving, tokens, recent }: Progress): boolean =>
  improving?.length === 0 && tokens > 0 && recent?.length !== 0;
