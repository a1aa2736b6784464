/** The part of a scenario with `settings.pools`. Founders host, and `guests` are volunteers with a full replica. */
import type { Distribution } from '../time/distribution.ts';

/** `greedy` sends valid deltas and claims the most work; `endless` never finishes an upload. */
export const abuses = ['greedy', 'oversized', 'malformed', 'frequent', 'endless'] as const;

export interface Crowd {
  /** Of each host. */
  readonly places: number;
  /** Groups of volunteers without a replica. Each volunteer draws its durations once. */
  readonly volunteers: readonly {
    readonly count: number;
    readonly arrival: Distribution;
    /** Of one round's steps, and of one delta's upload. */
    readonly training: Distribution;
    readonly upload: Distribution;
    readonly invited?: boolean;
    /** Each vanishes after this time, the first ones after a random part of it, and a new one arrives. */
    readonly visitMs?: number;
  }[];
  readonly sybils?: readonly {
    readonly count: number;
    readonly arrival: Distribution;
    readonly abuse: (typeof abuses)[number];
  }[];
  /** Honest voters that drop their volunteers' offers, or serve them no ledger entries. */
  readonly badHosts?: readonly {
    readonly peer: number;
    readonly fromMs: number;
    readonly drops: 'offers' | 'entries';
  }[];
}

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
