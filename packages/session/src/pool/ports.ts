/** What hosts and volunteers need from outside, beyond the round loop's ports, and what they report. */
import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import type { PooledDelta } from '@murmuration/delta';
import type { Rates } from '@murmuration/network';
import type { Cancellation } from '../cancellation.ts';
import type { Pending } from '../task.ts';
import type { EvictionTerms, Refusal, ReplyOf } from './messages.ts';

export type { PooledDelta };

export interface PoolInit {
  readonly run: RunConfig & Required<Pick<RunConfig, 'pools'>>;
  readonly runId: Cid;
  readonly self: PeerId;
}

interface CommonPorts {
  verify(signer: PeerId, bytes: Uint8Array, signature: Uint8Array): boolean;
  /** A small durable value: a host's totals, or a volunteer's receipts. */
  load(): Uint8Array | undefined;
  save(bytes: Uint8Array): void;
}

/** Every member has these, also one that does not host. */
export interface HostPorts extends CommonPorts {
  readonly role: 'host';
  /** The places that the owner offers. */
  readonly places: number;
  /** Stores the list of volunteers and evictions. Without it, they last until the host stops. */
  readonly register?: Pick<CommonPorts, 'load' | 'save'> & {
    /** By volunteer, the round of the eviction that the owner has lifted. */
    readmissions?(): Readonly<Record<string, number>> | undefined;
  };
  onEvicted?(peer: PeerId, eviction: EvictionTerms): void;
  /** The owner's bandwidth limits. */
  rates(): Rates;
  sign(message: Uint8Array): Uint8Array;
  /** Asks only this peer. The bytes match the CID; `undefined` if it fails or is canceled. */
  pull(
    from: PeerId,
    blob: Cid,
    bytesMax: number,
    cancellation: Cancellation,
  ): Pending<Uint8Array | undefined>;
  /** Where other volunteers can dial this one; none behind NAT. */
  addressesOf(volunteer: PeerId): readonly string[];
  /** A final block has the host's delta into which these were merged. */
  onMerged?(deltas: readonly PooledDelta[], height: number): void;
}

export interface VolunteerPorts extends CommonPorts {
  readonly role: 'volunteer';
  /** One request to a member, which is dialed if need be. `undefined` if it fails or is canceled; the caller times it. */
  ask(member: PeerId, request: Uint8Array, cancellation: Cancellation): Pending<Uint8Array | undefined>;
  /** From now on blobs come from the neighbors if they can, and otherwise from the host. `undefined`: from any peer. */
  useSources(
    sources: { readonly host: PeerId; readonly neighbors: ReplyOf<'placed'>['neighbors'] } | undefined,
  ): void;
  /** A sent delta leaves the local parameters: the host has it now. */
  handOver(blob: Cid): Pending<void>;
  /** The member is an amendment ahead or behind. */
  onOtherRun?(member: PeerId): void;
  /** The state, the host or the position has changed. */
  onStatus?(status: VolunteerStatus): void;
}

export type PoolSummary = Omit<ReplyOf<'summary'>, 'kind' | 'members'>;

export type VolunteerState =
  /** `left` is the last host, and why it no longer is. */
  | {
      readonly state: 'seeking';
      readonly left?: { readonly host: PeerId; readonly reason: Refusal | 'unreachable' | 'ignored' };
    }
  /** No member takes this volunteer, or it rests: it follows the ledger without training. */
  | {
      readonly state: 'no-host' | 'resting';
      readonly isForked?: true;
      /** The last host that refused this peer as evicted. Hosts up to 0.8.0 send no terms, and evict for good. */
      readonly evicted?: { readonly host: PeerId } & Partial<EvictionTerms>;
    }
  | { readonly state: 'queued'; readonly host: PeerId; readonly position: number; readonly rounds: number }
  | {
      readonly state: 'placed';
      readonly host: PeerId;
      readonly isInvited: boolean;
      /** The host keeps serving rounds that do not continue this peer's ledger. */
      readonly isForked?: true;
    };

/** The totals are those of its receipts from all hosts. */
export type VolunteerStatus = VolunteerState & Pick<PoolSummary, 'mergedDeltas' | 'mergedTokens'>;
