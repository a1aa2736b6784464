import { computeSettingsOf, dataSettingsOf } from '@murmuration/base';
import type { EngineInit } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { trainerCommand } from '@murmuration/trainer';
import { getJson, putJson } from './json-settings.ts';
import { type PeerConfig, type PeerConfigInput, trainsWith } from './peer-config.ts';
import { ledgerOf } from './privacy/protected-data.ts';
import { runFiles } from './run-files.ts';

const discardsSetting = 'discards';

/** The next engine discards its unsent work. It is a count, so that a crash neither loses nor repeats the request. */
export const discardUnsent = (store: Store): void =>
  putJson(store, discardsSetting, (getJson<number>(store, discardsSetting) ?? 0) + 1);

/**
 * Maps a peer's configuration, or a part of it, to the options of an engine on its store. The caller adds callbacks and
 * memory limits.
 */
export function engineInitOf(
  { run, runId, graph }: Pick<EngineInit, 'run' | 'runId' | 'graph'>,
  store: Store,
  config: Partial<PeerConfigInput> & Pick<PeerConfig, 'threads' | 'niceness'>,
): EngineInit {
  const { data = [], privacy, trainer, launch, role = 'guest' } = config;
  return {
    run,
    runId,
    self: store.identity.peer,
    graph,
    ...runFiles(run, store),
    directory: `${store.directory}/engine`,
    data,
    discards: getJson<number>(store, discardsSetting),
    ...dataSettingsOf(config),
    ...computeSettingsOf(config),
    ...(config.set && { set: config.set }),
    threads: config.threads,
    niceness: config.niceness,
    privacy: privacy
      ? { guarantee: privacy, ledger: ledgerOf(store), paths: data, declaredUnits: config.privacyUnits }
      : undefined,
    trainer:
      trainer && trainsWith({ data, role })
        ? trainerCommand({ program: trainer, launch: launch ?? undefined })
        : undefined,
  };
}
