import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import type { Amendment, Fork, ReplicaComponents, ReplicaView, Succession } from '@murmuration/protocol';
import type { Clock } from '../clock.ts';
import type { Pending } from '../task.ts';

export interface NamedRun {
  readonly run: RunConfig;
  readonly runId: Cid;
}

export type Successor = RunConfig & Required<Pick<RunConfig, 'follows'>>;

/** What the owner has done about amendments of one run. */
export interface OwnAmendment {
  readonly run: Cid;
  readonly approved?: Amendment;
  readonly approvedMs?: number;
  readonly signed?: Succession;
  /** The settings that `signed` names. */
  readonly successor?: RunConfig;
  readonly accepted?: Cid;
  /** `murmur amend` is about to sign. */
  readonly hold?: { readonly request: string; readonly renewedMs: number };
}

/** Why a peer has not followed an amendment, for its owner. */
export interface PendingAmendment {
  /**
   * `signatures`: of further founders' peers; only then does the peer stay in its run. `consent`: `murmur amend --accept`. `link`:
   * one with the new secret. `choice`: the link of one of two successors. `policy`: a change of policy.toml.
   */
  readonly needs: 'signatures' | 'consent' | 'link' | 'choice' | 'policy';
  readonly successors: readonly Cid[];
  /** What the policy forbids, or what would be lost. */
  readonly problem?: string;
}

/** The optional ones concern links, secrets, the owner's data and `murmur amend`, which the simulator lacks. */
export interface AmendmentPorts extends Pick<ReplicaComponents, 'verify'> {
  readonly clock: Clock & { wallMs(): number };
  session(): { readonly view: ReplicaView; hold(isHeld: boolean): void } | undefined;
  network():
    | {
        connected(): readonly PeerId[];
        volunteers(): readonly PeerId[];
        exchangeNotices(peer: PeerId): Pending<unknown>;
      }
    | undefined;
  runId(): Cid;
  /** Whether this is the peer's run, or one before it. */
  hasRun(runId: Cid): boolean;
  settingsOf(runId: Cid): Pending<RunConfig>;
  lastHeight(): number;
  forkAt(run: NamedRun, height: number): Fork | undefined;
  successions(): readonly Succession[];
  putSuccessions(successions: readonly Succession[]): void;
  own(runId: Cid): OwnAmendment;
  /** `own` returns the signature from then on. */
  sign(approved: Amendment, successor: RunConfig): void;
  move(run: RunConfig, successor: Successor): Pending<void>;
  badAmendment(message: string): Error;
  onPending(pending: PendingAmendment): void;
  /** The next run on the way to the one that the owner has joined by a link. */
  nextLinked?(): Pending<Cid> | undefined;
  readonly secret?: { has(name: Cid | null): boolean; change(secret: Uint8Array): Pending<void> };
  /** What the owner's policy forbids of a successor, and whether it changes what the peer reveals. */
  review?(run: RunConfig, successor: NamedRun): Pending<{ problem: string | undefined; asksOwner: boolean }>;
  surveyHead?(run: NamedRun, request: string, peers: readonly PeerId[]): Pending<void>;
}
