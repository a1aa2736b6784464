/** Whether the current height may be closed: who has contributed, and how late the others usually are. */
import type { PeerId } from '@murmuration/base';
import type { BlockId } from '../../block.ts';
import type { Seen } from '../../collections.ts';

export interface Round {
  /** The head that the round goes on from. */
  of: BlockId | undefined;
  startedAt: number;
  twoThirdsAt: number | undefined;
  /** When two thirds had arrived, for this height and those before it. */
  readonly twoThirdsOf: Map<number, number>;
  /**
   * How long after two thirds of the members each one's last delta came, ms; infinite: the last round closed without
   * it.
   */
  readonly lateness: Map<PeerId, number>;
  /** The last two rounds that closed here: when, and who voted then. */
  readonly closings: { readonly at: number; readonly voters: ReadonlySet<PeerId> }[];
  /** Whether this peer makes no deltas for now. */
  rests: boolean;
  /** Whether a founder is signing an amendment. */
  isHeld: boolean;
  readyAt: number | undefined;
  /** We were ready because finality was behind, not because of contributions. */
  readyUrgently: boolean;
}

export const createRound = (): Round => ({
  of: undefined,
  startedAt: 0,
  twoThirdsAt: undefined,
  twoThirdsOf: new Map(),
  lateness: new Map(),
  closings: [],
  rests: false,
  isHeld: false,
  readyAt: undefined,
  readyUrgently: false,
});

/** The part that this room writes; others read `machine.round`. */
export const writable = (machine: { readonly round: Seen<Round> }): Round => machine.round as Round;
