/** An engine that trains on a peer's data outside its run: for the local-only baseline, and for the personal model. */
import { type Cid, originOf, patternsOf, type RunConfig, skippedRoundsOf } from '@murmuration/base';
import { createEngine, type EngineInit, type EngineState, type FullEngine } from '@murmuration/engine';
import {
  checkDoubts,
  checkLeftOut,
  engineInitOf,
  type PeerConfig,
  parsePeerConfig,
  savedConfig,
  skippedFiles,
} from '@murmuration/peer';
import { genesisBlockId } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { RunError } from '../../errors.ts';

export interface LonePeer {
  readonly store: Store;
  readonly config: PeerConfig;
  /** The settings of a run without other peers, and the id of its chain's first run, which decides the validation split. */
  readonly run: RunConfig;
  readonly runId: Cid;
}

/** The lowest priority that there is: whatever else runs goes first. */
const niceness = 19;

const noData = (directory: string): RunError =>
  new RunError(`The peer in ${directory} has no training data. Start it with --data first.`, {
    code: 'no-data',
    directory,
  });

/** Throws `RunError` `no-data`, and `PeerError` `restriction-lapsed`. */
export function lonePeerOf(store: Store, named: Pick<LonePeer, 'run' | 'runId'>): LonePeer {
  const config = parsePeerConfig({ ...savedConfig(store), directory: store.directory });
  if (config.data.length === 0) throw noData(store.directory);
  checkLeftOut({ getSetting: store.getSetting, putSetting: () => undefined }, { ...config, saved: config });
  const { follows: _, sites: _sites, pools: _pools, ...settings } = named.run;
  const rounds = settings.rounds - skippedRoundsOf(named.run);
  return { store, config, run: { ...settings, rounds }, runId: originOf(named) };
}

/** Its models stay on this machine, so it adds no noise. It leaves the GPU and the external trainer to the peer. */
export async function openLoneEngine(
  { store, config, run, runId }: LonePeer,
  {
    threads,
    ...own
  }: Pick<EngineInit, 'directory' | 'threads' | 'signal'> & Required<Pick<EngineInit, 'onReading'>>,
  otherGraph?: Uint8Array,
): Promise<{ readonly engine: FullEngine; readonly state: EngineState }> {
  const graph = otherGraph ?? (await store.getBlob(run.model.graph));
  if (!graph) throw noData(store.directory);
  const earlier = await skippedFiles(store, config);
  checkDoubts(earlier);
  const patterns = patternsOf({ exclude: earlier.skipped }, config);
  const lone = {
    ...config,
    ...patterns,
    privacy: null,
    trainer: null,
    device: 'cpu',
    threads,
    niceness,
  } as const;
  const engine = await createEngine({
    ...engineInitOf({ run, runId, graph }, store, lone),
    ...own,
    unit: config.privacy?.unit,
  });
  try {
    return { engine, state: await engine.open(genesisBlockId(runId)) };
  } catch (error) {
    await engine.close();
    throw error;
  }
}
