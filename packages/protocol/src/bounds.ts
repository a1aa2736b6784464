/** What others can make a machine keep, and how much of it at most (docs/protocol, G6). */
import { assert } from '@murmuration/base';
import {
  bucketsMax,
  decidedViewsMax,
  deferredBytesMax,
  deferredMax,
  evidenceMax,
  executionsMax,
  foundersMax,
  invalidBlobsMax,
  listsMax,
  membersMax,
  openingsMax,
  presencesMax,
  requestsMax,
  verifiedMax,
  votersMax,
} from './defaults.ts';
import type { Machine } from './machine/machine.ts';
import { deferredBytes } from './machine/peers/early-statements.ts';

type Bound = readonly [what: string, size: (machine: Machine) => number, max: number];

const bounds: readonly Bound[] = [
  ['verified signatures', ({ peers: { verified } }) => verified.size, verifiedMax],
  ['buckets of signature checks', ({ peers: { budget } }) => budget.buckets.size, bucketsMax],
  ['statements of the next epoch', ({ peers: { deferred } }) => deferred.size, deferredMax],
  ['bytes of the next epoch', deferredBytes, deferredBytesMax],
  ['changes that wait for a block', ({ work: { changes } }) => changes.size, requestsMax],
  ['words of founders', ({ work: { endings } }) => endings.size, foundersMax],
  ['pieces of evidence', ({ votes: { evidence } }) => evidence.size, evidenceMax],
  ['decided views', ({ votes: { decidedViews } }) => decidedViews.size, decidedViewsMax],
  ['renewals', ({ votes: { rekeys } }) => rekeys.size, 2 * membersMax],
  ['members that spoke', ({ peers: { spokeAt } }) => spokeAt.size, membersMax],
  ['members that parted', ({ votes: { partedAt } }) => partedAt.size, membersMax],
  ['peers in recoveries', ({ peers: { elsewhere } }) => elsewhere.size, presencesMax],
  ['openings', ({ votes: { openings } }) => openings.size, 2 * openingsMax * votersMax + 2],
  ['executions', ({ chain: { executions } }) => executions.size, executionsMax],
  ['contribution lists', ({ votes: { lists } }) => lists.size, listsMax],
  ['invalid deltas', ({ work: { invalidDeltas } }) => invalidDeltas.size, invalidBlobsMax],
];

/** Throws when something has grown beyond its maximum. */
export function assertBounds(machine: Machine): void {
  for (const [what, sizeOf, max] of bounds) {
    const size = sizeOf(machine);
    if (size > max) assert(false, `G6: at most ${max} ${what}, got ${size}`);
  }
}
