/** How a peer lies, as data. Each kind is made by one entry of the table in `lies/liars.ts`; several may be combined. */
import * as z from 'zod';
import { attackNames } from '../attacks/attacks.ts';
import { type Data, index, indices, listMax, spanMs } from './bounds.ts';

const perSecond = z.number().min(0.01).max(1_000);
const served = { afterMs: spanMs.exactOptional(), only: index.exactOptional() };

export const lieSchema = z.discriminatedUnion('kind', [
  /** Two processes under one key, each with its own half of the network: they sign two of everything. */
  z.strictObject({ kind: z.literal('twin'), side: indices }),
  /** To half of the others another vote (or proposal) of the same view. */
  z.strictObject({ kind: z.literal('equivocate'), what: z.enum(['proposal', 'notarize', 'finality']) }),
  /** Its own votes of these kinds are never sent. */
  z.strictObject({
    kind: z.literal('withhold-votes'),
    choices: z.array(z.enum(['notarize', 'skip', 'finalize'])),
  }),
  /** Announces deltas and serves them to nobody, to one peer, or after so long. */
  z.strictObject({ kind: z.literal('withhold-blobs'), ...served }),
  /**
   * Its proposals have a wrong root, wrong parameters, parameters that its engine got wrong (under a root that fits), a
   * list that nobody has, one out of order, no justification.
   */
  z.strictObject({
    kind: z.literal('rubbish'),
    what: z.enum(['root', 'tensors', 'execution', 'list', 'unsorted', 'unjustified']),
  }),
  /** Announces its deltas with another norm, others' deltas as its own, or without the promise that the run asks for. */
  z.strictObject({ kind: z.literal('bad-delta'), what: z.enum(['norm', 'copied', 'unclaimed']) }),
  /** Its deltas say something else than it has learned, as far as they have an encoding. */
  z.strictObject({ kind: z.literal('attack'), name: z.enum(attackNames) }),
  /** Never hears the contributions of these peers, so never proposes them. */
  z.strictObject({ kind: z.literal('censor'), victims: indices }),
  /** Sends so many needless statements a second: votes far ahead, presences, forged votes of others. */
  z.strictObject({ kind: z.literal('spam'), perSecond }),
  /** Free identities announce so many deltas a second, which are served to nobody, after `afterMs`, or to one peer. */
  z.strictObject({
    kind: z.literal('phantoms'),
    perSecond,
    identities: z.int().min(1).max(listMax),
    serves: z.strictObject(served).exactOptional(),
  }),
  /**
   * Accuses honest peers so often: by a vote that they never signed, by one vote twice and by a notarization and a
   * skip, by votes of two epochs.
   */
  z.strictObject({
    kind: z.literal('accuse'),
    what: z.enum(['forged', 'replayed', 'cross-epoch']),
    perSecond,
  }),
  /** Sends what others sent long ago again; or only the newest presence of each of them, whether it lives or not. */
  z.strictObject({ kind: z.literal('replay'), perSecond, what: z.literal('presences').exactOptional() }),
  /** Says that it holds every delta and notarizes every proposal unseen. */
  z.strictObject({ kind: z.literal('vote-unseen') }),
  /** Serves ledger entries and states that are not those of the run. */
  z.strictObject({ kind: z.literal('fork-ledger') }),
  /** Claims in its presences to be so many blocks further. */
  z.strictObject({ kind: z.literal('false-heights'), by: z.int().min(1).max(1e6) }),
]);

export type Lie = Data<typeof lieSchema>;
export type LieOf<Kind extends Lie['kind']> = Extract<Lie, { kind: Kind }>;
