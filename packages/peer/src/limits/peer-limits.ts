/** What a peer may take of its owner's machine. All of it is the owner's choice, and none of it the run's. */

/** A daily window in local hours from 0 to 24, such as 20.5; it spans midnight if `to` is less than `from`. */
export interface Hours {
  readonly from: number;
  readonly to: number;
}

/**
 * A peer's resource limits. An absent key means no limit, except that saved limits pause training on battery unless
 * `onBattery` is set.
 */
export interface PeerLimits {
  /** The combined memory limit of the peer and engine processes, in bytes. */
  readonly memoryBytesMax?: number | undefined;
  /** The size limit of the data directory, in bytes; old blobs are pruned earlier to meet it. */
  readonly diskBytesMax?: number | undefined;
  readonly upBytesPerSecond?: number | undefined;
  readonly downBytesPerSecond?: number | undefined;
  /** The peer trains in these hours only. */
  readonly hours?: Hours | undefined;
  /** Whether the peer trains only while the machine is otherwise idle. */
  readonly whenIdle?: boolean | undefined;
  /** Whether the peer also trains while the machine runs on its battery. */
  readonly onBattery?: boolean | undefined;
}

/** A limit that has no effect, because the system does not report what it depends on. */
export interface UnenforcedLimit {
  readonly limit: 'battery' | 'idle' | 'memory';
  readonly cause: string;
}

/** The resource limits and pause that a peer's owner has set. */
export interface OwnersWish {
  readonly limits: PeerLimits;
  /** Whether the owner has paused training. */
  readonly paused: boolean;
}

/** An update of resource limits: `null` removes a limit, and an absent key keeps it. */
export type LimitsChange = { readonly [Limit in keyof PeerLimits]: PeerLimits[Limit] | null };

/** Why training is paused; the peer still follows the run, votes and serves blobs. */
export interface Rest {
  readonly reason:
    | 'paused'
    | 'hours'
    | 'battery'
    | 'in-use'
    | 'disk'
    | 'file-held'
    | 'memory'
    | 'budget-spent'
    | 'recites'
    | 'data'
    /** With `--trainer attach:FOLDER`. */
    | 'no-job'
    /** The run's only member looks for the rounds after its backup, and certifies none meanwhile. */
    | 'restored'
    /** The model would forget the data of a site that has stopped training. */
    | 'site-absent'
    | 'deltas-expire';
  /** When it ends, in ms since 1970, where that is known. */
  readonly until?: number | undefined;
  /** For `file-held`: the file that another program has locked. */
  readonly path?: string | undefined;
  /** For `site-absent`: those sites. */
  readonly peers?: readonly string[] | undefined;
  /** For `memory`: bytes that the peer would need. */
  readonly needs?: number | undefined;
}

/** Whether the peer has given all that its owner allows of its data. Other peers are not told which limit it was. */
export const isSpent = (rest: Rest | undefined): boolean =>
  rest?.reason === 'budget-spent' || rest?.reason === 'recites';

/** Applies a change: `null` removes a limit, and `undefined` keeps it. */
export const changedLimits = (limits: PeerLimits, change: LimitsChange): PeerLimits =>
  Object.fromEntries(
    Object.entries({
      ...limits,
      ...Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined)),
    }).filter(([, value]) => value !== null && value !== undefined),
  );
