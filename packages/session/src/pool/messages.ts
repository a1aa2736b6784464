/** The requests to a host and its replies, as dag-cbor. Unknown keys are skipped, so later versions can add some. */
import { cidSchema as cid, decodeCbor, peerIdSchema as peer } from '@murmuration/base';
import * as z from 'zod';
import { formerVolunteersMax, poolMembersMax, poolMessageBytesMax, poolNeighborsMax } from './defaults.ts';

const whole = z.int().min(0);
const count = z.int().min(1);
const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array);

const requestSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('summary') }),
  /** Asks for a place, or keeps one. With a place, the reply waits for a final block above `after`. */
  z.object({
    kind: z.literal('poll'),
    run: cid,
    after: whole.exactOptional(),
    invitation: bytes.exactOptional(),
    receipt: bytes.exactOptional(),
  }),
  z.object({
    kind: z.literal('offer'),
    base: cid,
    blob: cid,
    blobBytes: count,
    steps: count,
    tokens: count,
    /** For the sender's audit log. A host goes by `base`. */
    baseHeight: whole.exactOptional(),
  }),
  z.object({ kind: z.literal('leave') }),
]);

const replySchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('summary'),
    /** 0 while the member does not host. */
    places: whole,
    volunteers: whole,
    queued: whole,
    /** Of all its volunteers ever, in final blocks. */
    mergedDeltas: whole,
    mergedTokens: whole,
    members: z.array(peer).max(poolMembersMax),
  }),
  z.object({
    kind: z.literal('placed'),
    /** Of the host's newest final block. */
    height: whole,
    /** Time until the host merges, at the earliest. */
    dueMs: whole,
    isInvited: z.boolean(),
    /** Volunteers of this pool to fetch blocks' deltas from. */
    neighbors: z.array(z.object({ peer, addresses: z.array(z.string()) })).max(poolNeighborsMax),
    /** Volunteers that have lost their place, with their merged tokens and their last round. */
    former: z
      .array(z.object({ peer, tokens: count, round: whole }))
      .max(formerVolunteersMax)
      .exactOptional(),
    receipt: bytes.exactOptional(),
  }),
  /** `position` counts from 1, and `rounds` estimates the wait. */
  z.object({ kind: z.literal('queued'), position: count, rounds: count, receipt: bytes.exactOptional() }),
  z.object({ kind: z.literal('accepted') }),
  z.object({
    kind: z.literal('refused'),
    reason: z.enum([
      'other-run',
      'no-pool',
      'queue-full',
      'evicted',
      'no-place',
      'too-frequent',
      'stale',
      'too-large',
      'not-served',
      'malformed',
    ]),
    eviction: z.object({ reason: z.enum(['harmful', 'malformed']), until: whole }).exactOptional(),
    receipt: bytes.exactOptional(),
  }),
]);

export type PoolRequest = z.infer<typeof requestSchema>;
export type PoolReply = z.infer<typeof replySchema>;
export type RequestOf<Kind extends PoolRequest['kind']> = Extract<PoolRequest, { kind: Kind }>;
export type ReplyOf<Kind extends PoolReply['kind']> = Extract<PoolReply, { kind: Kind }>;
export type FormerVolunteers = NonNullable<ReplyOf<'placed'>['former']>;
export type EvictionTerms = NonNullable<ReplyOf<'refused'>['eviction']>;
export type Refusal = ReplyOf<'refused'>['reason'];

function read<Message>(schema: z.ZodType<Message>, message: Uint8Array): Message | undefined {
  try {
    return message.length > poolMessageBytesMax ? undefined : schema.safeParse(decodeCbor(message)).data;
  } catch {
    return undefined;
  }
}

/** Both give `undefined` for a malformed message. */
export const readPoolRequest = (message: Uint8Array): PoolRequest | undefined => read(requestSchema, message);
export const readPoolReply = (message: Uint8Array): PoolReply | undefined => read(replySchema, message);
