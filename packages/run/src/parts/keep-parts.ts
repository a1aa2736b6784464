import { type Cid, second } from '@murmuration/base';
import {
  type Catalog,
  changedLimits,
  findPart,
  limitsOfPolicy,
  ModelNode,
  PeerError,
  type PeerLimits,
  readPolicy,
  readWish,
  rememberKeeperOptions,
  savedKeeperOptions,
} from '@murmuration/peer';
import { lockFolder } from '@murmuration/store';
import { badOption } from '../errors.ts';
import { limitsOf } from '../operate/limits.ts';
import { type EditionReport, reportOf } from './edition-report.ts';
import { noteAlive } from './keeper-status.ts';
import { catalogIn, type PartsPlace, withParts } from './parts-access.ts';

/** The options of `keepParts`, which stores and serves a model's parts. */
export interface KeepOptions extends PartsPlace {
  /** Names of parts, saved for later starts. At first all: also those that are offered later. */
  readonly parts?: readonly string[] | undefined;
  /** Forgets the saved `parts`. */
  readonly all?: boolean | undefined;
  /** Size limit of the directory, saved as by `limitsOf`; `null` removes it. */
  readonly diskBytesMax?: number | null | undefined;
  /** Called when a part does not fit within the limit or the disk's reserve. The keeper continues. */
  readonly onFull?: (() => void) | undefined;
  /** Gets those of `parts` that are withdrawn. They are kept if they are offered again. */
  readonly onWithdrawn?: ((name: string) => void) | undefined;
  /** As a peer's, and saved for later starts, as `mdns` is. */
  readonly listen?: readonly string[] | undefined;
  readonly announce?: readonly string[] | undefined;
  readonly nickname?: string | undefined;
}

/** A running node that stores and serves a model's parts. */
export interface RunningKeeper {
  report(): EditionReport;
  /** Resolves after `stop`; rejects if the directory fails. */
  readonly finished: Promise<void>;
  stop(): Promise<void>;
}

function runIdsOf(catalog: Catalog, wanted: string, { onWithdrawn }: KeepOptions): readonly Cid[] {
  const [name, suffix = ''] = wanted.split('+');
  const named = catalog
    .parts()
    .filter((part) => part.runId === wanted || (part.name === name && part.runId.endsWith(suffix)));
  // A stranger's later part of the same name does not change an earlier choice.
  const chosen = named.filter(({ runId }) => savedKeeperOptions(catalog).kept?.includes(runId));
  const meant = chosen.length > 0 ? chosen : named;
  if (meant.length > 0 && meant.every(({ state }) => !state)) onWithdrawn?.(wanted);
  else if (chosen.length === 0) return [findPart(catalog, wanted).runId];
  return meant.map(({ runId }) => runId);
}

function checkLimit(catalog: Catalog, diskBytesMax: number): void {
  const { name, sizes } = reportOf(catalog, []);
  if (diskBytesMax < sizes.path.bytes)
    throw badOption(
      `The disk limit is too low: the trunk of ${name} and one part take ${Math.ceil(sizes.path.bytes / 1e6)} MB. Raise --disk.`,
    );
}

/** Reads the owner's limits. While their file is invalid, the last valid ones hold. */
function followLimits(directory: string): () => PeerLimits {
  let limits = readWish(directory)?.limits ?? {};
  return () => {
    try {
      limits = readWish(directory)?.limits ?? {};
    } catch (error) {
      if (!(error instanceof PeerError)) throw error;
    }
    return limits;
  };
}

/**
 * Downloads the trunk and the offered parts, follows their offers, and serves them. It trains and votes in nothing. Throws
 * `StoreError` `locked` in the directory of a running peer, and as `PartsAccess.open`.
 */
export async function keepParts(options: KeepOptions): Promise<RunningKeeper> {
  const { directory, parts, diskBytesMax, onFull } = options;
  const limits = followLimits(directory);
  const asked = (): PeerLimits => changedLimits(limits(), { diskBytesMax });
  // A name can only be looked up among all offers.
  const { chosen, rendezvousNodes } = await withParts(
    options,
    { isAsked: true, limits: parts ? undefined : asked },
    async (access) => {
      const runIds = options.all ? null : parts?.flatMap((name) => runIdsOf(access.catalog, name, options));
      if (diskBytesMax) checkLimit(access.catalog, diskBytesMax);
      await access.haveTrunk();
      return { chosen: runIds, rendezvousNodes: access.rendezvousNodes };
    },
  );
  const { upBytesPerSecond: upMax } = limitsOfPolicy(readPolicy(directory)?.values ?? {});
  const lock = lockFolder(directory);
  const catalog = (await catalogIn(directory)) as Catalog;
  const release = (): void => {
    catalog.close();
    lock.release();
  };
  const { promise: finished, resolve, reject } = Promise.withResolvers<void>();
  finished.catch(() => undefined);
  async function start(): Promise<ModelNode> {
    if (diskBytesMax !== undefined) await limitsOf(directory, { diskBytesMax });
    const saved = await rememberKeeperOptions(catalog, { ...options, kept: chosen });
    const { listen = ['0'], announce, nickname, mdns = true, kept } = saved;
    return ModelNode.start({
      directory,
      catalog,
      listen,
      announce,
      nickname,
      mdns,
      rendezvousNodes,
      keeps: ({ runId }) => kept?.includes(runId) ?? true,
      stays: true,
      limits,
      onFull,
      onFailure: reject,
    });
  }
  const node = await start().catch((error: unknown) => {
    release();
    throw error;
  });
  let applied: string | undefined;
  function look(): void {
    try {
      noteAlive(catalog);
      const { upBytesPerSecond: up = upMax, downBytesPerSecond } = limits();
      const rates = { upBytesPerSecond: up && Math.min(up, upMax ?? up), downBytesPerSecond };
      if (JSON.stringify(rates) !== applied) node.network.limitRates(rates);
      applied = JSON.stringify(rates);
    } catch (error) {
      reject(error);
    }
  }
  look();
  const timer = setInterval(look, second);
  let stopping: Promise<void> | undefined;
  return {
    finished,
    report: () => reportOf(catalog, node.keeper.keepers()),
    stop() {
      clearInterval(timer);
      stopping ??= node.stop().finally(release).then(resolve);
      return stopping;
    },
  };
}
