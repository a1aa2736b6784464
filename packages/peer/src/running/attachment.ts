/** How a feature attaches to a peer: what it receives of the process and of each run, and the hooks that it returns. */

import type { Cid, RunConfig } from '@murmuration/base';
import type { Notices } from '@murmuration/network';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import type { Lifetime } from '../lifetime.ts';
import type { PeerLimits } from '../limits/peer-limits.ts';
import type { RunNetwork } from '../ports.ts';
import type { OpenEngineComponents } from '../session/open-engine.ts';
import type { Session } from '../session/session.ts';
import type { SumBlobs } from '../sums/sum-blobs.ts';
import type { EngineAttachment, EngineScope } from './engine-attachment.ts';
import type { ProcessScope } from './process-scope.ts';

/** Functions return what may be replaced while the process runs. */
export interface PeerScope extends ProcessScope {
  /** Those of the process and of the current run. */
  attachments(): readonly Attachment[];
  network(): RunNetwork | undefined;
  /** Opens the network again, with the data directory's secret. */
  reconnect(): Promise<void>;
  /** From the store, or from whoever has them. */
  settingsOf(runId: Cid): Promise<RunConfig>;
  session(): Session | undefined;
  /** As of the last status, so also between two sessions. */
  view(): Session['view'] | undefined;
  limits(): PeerLimits;
  saveStatus(when: 'now' | 'soon'): void;
  /** Ends the peer. */
  onFailure(error: unknown): void;
}

/** A run whose files are in the store. */
export interface RunScope {
  readonly life: Lifetime;
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly graph: Uint8Array;
  readonly network: RunNetwork;
}

export interface Attachment {
  readonly notices?: Notices;
  /** Served from memory. */
  blobs?(): Pick<SumBlobs, 'open' | 'wholeOf'> | undefined;
  /** Its keys of the status. */
  status?(): Partial<PeerStatus> | undefined;
  /** Whether the run can make no further round, although it has not ended. */
  isOver?(): boolean;
  /** How long a peer whose run is over stays for this feature, in all. */
  lingerMs?(): number;
  /** Once a second. */
  look?(): void;
  handle?(event: PeerEvent): void;
  onNetwork?(network: RunNetwork): void;
  onLimits?(limits: PeerLimits): void;
  /** What it returns is attached until the engine ends. */
  onEngine?(scope: EngineScope): EngineAttachment | undefined;
  onSession?(): void;
}

export interface ProcessAttachment extends Attachment {
  /** Resolves when the store's run is one to take part in. */
  beforeRun?(): Promise<void>;
  /** The settings of the store's run are known. */
  onSettings?(run: RunConfig): void;
  /** Throws to refuse the run, before its files are downloaded. */
  checkRun?(run: RunConfig): void;
  /** What it returns is attached until the run ends. */
  onRun?(scope: RunScope): RunAttachment | undefined;
  /** Resolves to end the current run. */
  whenRunEnds?(): Promise<void>;
}

export interface RunAttachment extends Attachment, Pick<OpenEngineComponents, 'checkEngine'> {
  beforeFirstSession?(): Promise<void>;
  afterFirstSession?(): Promise<void>;
}
