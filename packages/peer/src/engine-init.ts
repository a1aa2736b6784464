/** Maps a peer's configuration to the options of its engine. */
import type { EngineInit } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { trainerCommand } from '@murmuration/trainer';
import { type PeerConfig, trainsWith } from './peer-config.ts';
import { ledgerOf } from './privacy/protected-data.ts';
import { runFiles } from './session/run-files.ts';

/** The options of the engine of the peer that owns `store`. The caller adds callbacks and memory limits. */
export function engineInitOf(
  { run, runId, graph }: Pick<EngineInit, 'run' | 'runId' | 'graph'>,
  store: Store,
  config: PeerConfig,
): EngineInit {
  return {
    run,
    runId,
    self: store.identity.peer,
    graph,
    ...runFiles(run, store),
    directory: `${store.directory}/engine`,
    data: config.data,
    field: config.field ?? undefined,
    speaker: config.speaker ?? undefined,
    privacy: config.privacy
      ? {
          guarantee: config.privacy,
          ledger: ledgerOf(store),
          paths: config.data,
          declaredUnits: config.privacyUnits,
        }
      : undefined,
    threads: config.threads,
    device: config.device,
    trainer:
      config.trainer !== null && trainsWith(config)
        ? trainerCommand({ program: config.trainer, launch: config.launch ?? undefined })
        : undefined,
    checkpointActivations: config.checkpointActivations,
    niceness: config.niceness,
    badRowsMax: config.badRowsMax,
  };
}
