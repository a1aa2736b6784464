import { findPart } from '@murmuration/parts';
import { limitsOfPolicy, ModelNode, readPolicy, rememberKeeperOptions } from '@murmuration/peer';
import { lockFolder } from '@murmuration/store';
import { type EditionReport, reportOf } from './edition-report.ts';
import { catalogIn, type PartsPlace, withParts } from './parts-access.ts';

export interface KeepOptions extends PartsPlace {
  /** Names of offered parts; unless given all, also those that are offered later. */
  readonly parts?: readonly string[] | undefined;
  /** As a peer's, and saved for later starts, as `mdns` is. */
  readonly listen?: readonly string[] | undefined;
  readonly announce?: readonly string[] | undefined;
  readonly nickname?: string | undefined;
}

export interface RunningKeeper {
  report(): EditionReport;
  /** Resolves after `stop`; rejects if the directory fails. */
  readonly finished: Promise<void>;
  stop(): Promise<void>;
}

/**
 * Downloads the trunk and the offered parts, follows their offers, and serves them. It trains and votes in nothing. Throws
 * `StoreError` `locked` in the directory of a running peer, and as `PartsAccess.open`.
 */
export async function keepParts(options: KeepOptions): Promise<RunningKeeper> {
  const { directory, parts } = options;
  const kept = await withParts(options, { isAsked: true }, async (access) => {
    const chosen = parts?.map((name) => findPart(access.catalog, name).runId);
    await access.haveTrunk();
    return chosen;
  });
  const lock = lockFolder(directory);
  const catalog = (await catalogIn(directory)) as NonNullable<Awaited<ReturnType<typeof catalogIn>>>;
  const release = (): void => {
    catalog.close();
    lock.release();
  };
  const { promise: finished, resolve, reject } = Promise.withResolvers<void>();
  finished.catch(() => undefined);
  async function start(): Promise<ModelNode> {
    const { listen = ['0'], announce, nickname, mdns = true } = await rememberKeeperOptions(catalog, options);
    return ModelNode.start({
      directory,
      catalog,
      listen,
      announce,
      nickname,
      mdns,
      keeps: ({ runId }) => kept?.includes(runId) ?? true,
      stays: true,
      onFailure: reject,
    });
  }
  const node = await start().catch((error: unknown) => {
    release();
    throw error;
  });
  node.network.limitRates(limitsOfPolicy(readPolicy(directory)?.values ?? {}));
  let stopping: Promise<void> | undefined;
  return {
    finished,
    report: () => reportOf(catalog, node.keeper.keepers()),
    stop() {
      stopping ??= node.stop().finally(release).then(resolve);
      return stopping;
    },
  };
}
