/** Replays the weight rules over entries that this machine has checked before it kept them; nothing is verified. */
import { decodeKeptCbor, type PeerId, type RunConfig } from '@murmuration/base';
import type { AggregationInput, Contribution } from '../block.ts';
import { type LedgerState, weightContext } from '../state.ts';
import { decodeHeader } from '../statements/header.ts';
import { parseOpening } from '../statements/opening.ts';
import { executionOf } from '../weights.ts';
import { genesisState } from './genesis-state.ts';
import { nextState } from './next-state.ts';
import { stateAfterOpening } from './opened-record.ts';
import { decodeChange } from './roster-change.ts';
import { dominantAbsentee } from './sample-counts.ts';
import { decodeState } from './state-bytes.ts';

/** A contribution, and what its block makes of it. */
export interface WeighedDelta extends Pick<Contribution, 'author' | 'tokens' | 'blobBytes' | 'sequence'> {
  /**
   * Its factor in the change of θ: clipped, as a share of the block's weights, times the outer step. What a robust rule
   * discards depends on the tensors, and is not in it.
   */
  readonly weight: number;
  /** The factor of the guests' cap; 1 for a member, and in a trusted run. */
  readonly guestFactor: number;
  /** The factor of clipping and of members' scores. */
  readonly trustFactor: number;
  /** The large peer whose absence shrinks this block's step (R148). */
  readonly absentee?: PeerId;
}

interface KeptEntry {
  readonly header: Uint8Array;
  readonly announcements: readonly Uint8Array[];
  readonly opening: Uint8Array | null;
}

/** CIDs are not computed: they give the order, which the entry has already. */
const contributionIn = (announcement: Uint8Array): Contribution =>
  (decodeKeptCbor(announcement) as { readonly body: Contribution }).body;

const sumOf = (inputs: readonly AggregationInput[]): number =>
  inputs.reduce((sum, { weight }) => sum + weight, 0);

/**
 * Returns a function that takes one entry after another, from the one after a ledger state, or from the first. Both throw
 * `ProtocolError`.
 */
export function weighEntries(
  run: RunConfig,
  stateBytes?: Uint8Array,
): (entry: Uint8Array) => readonly WeighedDelta[] {
  let state: LedgerState = stateBytes ? decodeState(stateBytes) : genesisState(run);
  return (bytes) => {
    const entry = decodeKeptCbor(bytes) as KeptEntry;
    const { parent, height, changes } = decodeHeader(entry.header);
    const opening = entry.opening && parseOpening(entry.opening);
    // A recovery by survivors changes who votes, and no weight.
    if (opening?.authority === 'founders' && opening.height === height - 1)
      state = stateAfterOpening(run, state, opening);
    const contributions = entry.announcements.map(contributionIn);
    const context = weightContext(run, state);
    const { inputs, outerStep } = executionOf(context, parent, height, contributions);
    state = nextState(run, state, height, contributions, changes.map(decodeChange));

    const members = new Set<PeerId>(context.members);
    const isGuest = ({ author }: Pick<Contribution, 'author'>): boolean =>
      !run.trusted && !members.has(author);
    const uncapped = inputs.some(isGuest)
      ? executionOf(
          { ...context, run: { ...run, aggregation: { ...run.aggregation, guestShare: Infinity } } },
          parent,
          height,
          contributions,
        ).inputs
      : inputs;
    const absentee = dominantAbsentee(state.samples ?? [], height - run.lateHeights)?.peer;
    const ofAll = sumOf(inputs);
    return contributions.map(({ author, tokens, blobBytes, sequence }, index) => {
      const { weight, clip } = inputs[index] as AggregationInput;
      return {
        author,
        tokens,
        blobBytes,
        sequence,
        weight: (outerStep * clip * weight) / ofAll,
        guestFactor: weight / (uncapped[index] as AggregationInput).weight,
        trustFactor: clip * (context.standingOf?.(author) ?? 1),
        ...(absentee && { absentee }),
      };
    });
  };
}
