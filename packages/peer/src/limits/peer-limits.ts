/** What a peer may take of its owner's machine. All of it is the owner's choice, and none of it the run's. */

/** Hours of the day by the machine's clock, 0 to 24, such as 20.5; over midnight where `to` is the smaller one. */
export interface Hours {
  readonly from: number;
  readonly to: number;
}

/** What is absent is not limited. */
export interface PeerLimits {
  /** Of the peer's two processes together, bytes. */
  readonly memoryBytesMax?: number | undefined;
  /** Of the peer's folder, bytes: old blobs go earlier. */
  readonly diskBytesMax?: number | undefined;
  readonly upBytesPerSecond?: number | undefined;
  readonly downBytesPerSecond?: number | undefined;
  /** The peer trains in these hours only. */
  readonly hours?: Hours | undefined;
  /** Whether the peer trains only while other programs have next to nothing to do. */
  readonly whenIdle?: boolean | undefined;
  /** Whether the peer also trains while the machine runs on its battery. */
  readonly onBattery?: boolean | undefined;
}

/** A limit that has no effect, because the system does not report what it depends on. */
export interface UnenforcedLimit {
  readonly limit: 'battery' | 'idle' | 'memory';
  readonly cause: string;
}

export interface OwnersWish {
  readonly limits: PeerLimits;
  /** Whether the owner has told the peer to train nothing until told otherwise. */
  readonly paused: boolean;
}

/** What an owner changes: `null` takes a limit back, and what is absent stays. */
export type LimitsChange = { readonly [Limit in keyof PeerLimits]: PeerLimits[Limit] | null };

/** Why a peer trains nothing at the moment. It follows the run, votes and serves all the same. */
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
    | 'deltas-expire';
  /** When it ends, in ms since 1970, where that is known. */
  readonly until?: number | undefined;
  /** For `file-held`: the file that another program has locked. */
  readonly path?: string | undefined;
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
