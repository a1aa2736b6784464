import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import type { PoolNetwork } from '../crowd/pool-network.ts';
import type { Trace } from '../drawing/trace.ts';
import type { Judge } from '../judge/judge.ts';
import type { Keys } from '../keys.ts';
import type { Network } from '../network/network.ts';
import type { Traffic } from '../network/traffic.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import type { Mutant } from '../suite/mutant.ts';
import type { World } from '../time/world.ts';
import type { Checkpoint } from '../training/checkpoint.ts';
import type { DeltaReader } from '../training/delta-reader.ts';

/** What all peers of a run share. A successor has its own. */
export interface Setting {
  readonly scenario: Scenario;
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly runDigest: Uint8Array;
  readonly world: World;
  readonly judge: Judge;
  readonly keys: Keys;
  readonly network: Network;
  readonly pools: PoolNetwork | undefined;
  readonly traffic: Traffic;
  readonly trace: Trace | undefined;
  readonly onMessage: ((bytes: Uint8Array) => void) | undefined;
  readonly mutant: Mutant | undefined;
  readonly reader: DeltaReader;
  /** What everybody's checkpoint is before the first block. */
  readonly genesis: Checkpoint;
  /** The peers of the scenario, by index; without those that churn brings. */
  readonly ids: readonly PeerId[];
  /** In a scenario with amendments: the proposed successors, and every θ that a peer has had, by name. */
  readonly chain:
    | { readonly successors: Map<Cid, Setting>; readonly parameters: Map<Cid, Float32Array> }
    | undefined;
  /** What the run's spare keys have signed: the names of openings, one of each epoch by its `opened`. */
  readonly signedBySpares: Map<string, string>;
}

/** That of the run which a peer is in. */
export const settingOf = ({ movedTo }: { readonly movedTo?: Cid }, first: Setting): Setting =>
  (movedTo && first.chain?.successors.get(movedTo)) ?? first;
