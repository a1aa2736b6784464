/** The part of a scenario with `settings.pools`. Founders host, and `guests` are volunteers with a full replica. */
import * as z from 'zod';
import { type Data, distribution, index, listMax, timeMs } from './bounds.ts';

/** `greedy` sends valid deltas and claims the most work; `endless` never finishes an upload. */
export const abuses = ['greedy', 'oversized', 'malformed', 'frequent', 'endless'] as const;

const group = { count: z.int().min(1).max(10_000), arrival: distribution };
const groupsMax = 8;

/** Volunteers without a replica. Each draws its durations once. */
const volunteers = z.strictObject({
  ...group,
  /** Of one round's steps, and of one delta's upload. */
  training: distribution,
  upload: distribution,
  invited: z.boolean().exactOptional(),
  /** Each vanishes after this time, the first ones after a random part of it, and a new one arrives. */
  visitMs: timeMs.min(60_000).exactOptional(),
});
const sybils = z.strictObject({ ...group, abuse: z.enum(abuses) });
/** An honest voter that drops its volunteers' offers, or serves them no ledger entries. */
const badHost = z.strictObject({ peer: index, fromMs: timeMs, drops: z.enum(['offers', 'entries']) });

export const crowdSchema = z.strictObject({
  /** Of each host. */
  places: z.int().min(0).max(listMax),
  volunteers: z.array(volunteers).max(groupsMax),
  sybils: z.array(sybils).max(groupsMax).exactOptional(),
  badHosts: z.array(badHost).max(listMax).exactOptional(),
});

export type Crowd = Data<typeof crowdSchema>;

/** What became of honest volunteers. */
export interface CrowdOutcome {
  /** All finished steps, and those in a final block. */
  readonly tokensTrained: number;
  readonly tokensMerged: number;
  readonly deltasMerged: number;
  /** Final blocks, summed over the volunteers online at each. */
  readonly volunteerRounds: number;
  /** Sent and received by all of them. */
  readonly bytes: number;
  /** The most blocks in a row without work of a volunteer that was online and not queued. */
  readonly idleRounds: number;
  /** The most rounds between a turn as shown and as it came. */
  readonly turnError: number;
}
