/** What `diagnose` is asked, and what it finds. */
import type { Cid, PeerId } from '@murmuration/base';
import type { DialReport, PeerStatus, Surroundings } from '@murmuration/peer';
import type { Store } from '@murmuration/store';
import type { PyTorch, SelfTest, TrainerChoice } from '@murmuration/trainer';
import type { DeviceChoice } from '@murmuration/training';
import type { RunLink } from './run-link.ts';

/** The options of `diagnose`. */
export interface DiagnoseOptions {
  /** The data directory, which need not exist yet. The peer may be running. */
  readonly directory: string;
  /** A run that the folder's peer is in, or is to join. */
  readonly link?: RunLink | undefined;
  /** `false` disables mDNS and port mapping. */
  readonly mdns?: boolean | undefined;
  readonly signal?: AbortSignal;
  /** Called before the connectivity test, which takes at most 30 seconds. */
  onTrial?(): void;
  /** The PyTorch trainer to test, with its options and launcher. */
  readonly trainer?: TrainerChoice | undefined;
  /** Called before that test, which takes about a minute. */
  onTrainerTest?(): void;
}

/** A folder as it is while one looks. */
export interface Folder {
  readonly store: Store;
  readonly isRunning: boolean;
  /** What its peer saved last, and how old that is. */
  readonly last: { readonly status: PeerStatus; readonly ageMs: number } | undefined;
}

/** The result of a check: `bad` prevents participation, `poor` impairs it, and `unknown` could not be determined. */
export type Verdict = 'good' | 'poor' | 'bad' | 'unknown';

/** The checks of this machine's software versions, disk, memory and training device. */
export interface MachineDiagnosis {
  readonly version: { readonly verdict: Verdict; readonly murmur: string; readonly node: string };
  readonly disk: {
    readonly verdict: Verdict;
    readonly freeBytes: number;
    /** The network file system that the folder is on; absent for a local disk. */
    readonly networkDrive?: string;
    /** The cloud service that synchronizes the folder, such as OneDrive. */
    readonly syncService?: string;
    /** What the data directory takes in the peer's role; absent where the folder has no run. */
    readonly neededBytes?: number;
    /** Why the run does not fit, with the remedies. */
    readonly problem?: string;
  };
  readonly memory: {
    readonly verdict: Verdict;
    readonly bytes: number;
    /** Whether that is the limit of a container or a service instead of the machine's memory. */
    readonly isLimited: boolean;
    /** What the peer takes at least in its role; absent where the folder has no run. */
    readonly neededBytes?: number;
    /** Why the run does not fit, with the remedies. */
    readonly problem?: string;
  };
  /** Where the engine trains, or why it does not start. */
  readonly device: {
    readonly verdict: Verdict;
    readonly name?: DeviceChoice['name'];
    readonly reason: string;
    /** Lines for a bug report: versions, processor, GPUs, and each backend's results; absent without a GPU. */
    readonly measured?: readonly string[];
  };
  /** What `murmur start --trainer torch` would find. */
  readonly pytorch?: { readonly verdict: Verdict } & PyTorch;
  /** As last seen. */
  readonly speed?: { readonly perSecond: number; readonly unit: PeerStatus['unit'] };
}

/** The checks of peer connections, proxy, inbound reachability and clock skew. */
export interface NetworkDiagnosis {
  readonly runId: Cid;
  /** The folder's peer; absent before it has joined the run. */
  readonly peer?: PeerId;
  /** The source of the results: the running peer, or a temporary node. */
  readonly by: 'peer' | 'trial';
  /** The age of the results; absent if the peer has not reported any. */
  readonly ageMs?: number;
  readonly others: {
    readonly verdict: Verdict;
    /** Peers of the run that are connected, and a host's volunteers. */
    readonly connected: number;
    /** Addresses that were dialled, and what came of it. */
    readonly dialled: readonly DialReport[];
    /** Whether the founders have excluded this peer. */
    readonly isExcluded: boolean;
    /** Whether this peer was the run's only member when it ran last. */
    readonly isOnlyMember: boolean;
  };
  /** Absent unless `HTTPS_PROXY` applies to a dialled address. */
  readonly proxy?: {
    readonly verdict: Verdict;
    /** Without credentials; absent if the variable is invalid. */
    readonly url?: string;
  };
  readonly reach: Surroundings & {
    readonly verdict: Verdict;
    /** The port that the peer listens on; absent before its first start. */
    readonly port?: number;
    /** This machine's LAN address, the target for port forwarding; absent without NAT. */
    readonly behindRouterAt?: string;
  };
  readonly clock: { readonly verdict: Verdict; readonly aheadMs?: number };
}

/** The results of the stages that a trainer's self-test reached. */
export interface TrainerDiagnosis {
  /** `poor` if a node has no GPU, or an idle one. */
  readonly ranks?: { readonly verdict: Verdict; readonly name: string } & SelfTest;
  /** Of one batch, against onnxruntime. `gradientError` is relative to the gradient's norm. */
  readonly loss?: {
    readonly verdict: Verdict;
    readonly found: number;
    readonly reference: number;
    readonly gradientError: number;
  };
  readonly training?: {
    readonly verdict: Verdict;
    readonly parameters: number;
    readonly tokensPerSecond: number;
    readonly steps: number;
    readonly skipped: number;
    /** The mean before, and the mean over `steps`. */
    readonly firstLoss: number;
    readonly loss: number;
  };
  readonly failure?: {
    readonly verdict: Verdict;
    readonly reason?: string;
    /** Instead of a reason: the launcher started no rank within so many seconds. */
    readonly launchSeconds?: number;
    /** The file with the trainer's output. */
    readonly output?: string;
  };
}

/** The results of the machine, network and trainer checks of `diagnose`. */
export interface Diagnosis {
  /** Whether the peer can participate. */
  readonly ok: boolean;
  readonly directory: string;
  readonly machine: MachineDiagnosis;
  /** Absent where neither a folder nor a link names a run. */
  readonly network?: NetworkDiagnosis;
  /** Absent unless a trainer was to be tested. */
  readonly trainer?: TrainerDiagnosis;
}
