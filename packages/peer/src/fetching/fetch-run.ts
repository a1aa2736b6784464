import {
  blobSizeMax,
  type Cid,
  decodeRunConfig,
  frozenBytes,
  type RunConfig,
  tokenizerFileOf,
} from '@murmuration/base';
import { setBytesMax } from '@murmuration/datasets';
import type { PoolNetwork } from '@murmuration/network';
import { type DownloadProgress, type Network, NetworkError } from '@murmuration/network';
import { DownloadMeter, type DownloadReport, retryDelayMs } from '@murmuration/session';
import { diskOf, type Store, StoreError, verifyBlob } from '@murmuration/store';
import { sleep } from '../clock.ts';
import { graphBytesMax, graphlessBytesMax, runConfigBytesMax, tokenizerBytesMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { RunPart } from '../events/peer-event.ts';
import { gigabytes } from '../limits/machine-fit.ts';
import { currentPorts } from '../ports.ts';
import { checkedSettings } from '../run-files.ts';
import { importCachedWeights } from './cached-weights.ts';

interface FetchComponents {
  readonly store: Pick<Store, 'getBlob' | 'pinBlob' | 'blobPath' | 'wholeOf' | 'openDownload' | 'directory'> &
    Partial<Pick<Store, 'adoptSnapshot'>>;
  readonly network: Pick<Network, 'downloadBlob'> & Partial<Pick<PoolNetwork, 'volunteers'>>;
  /** Called before anything else is downloaded; what it throws ends the fetch. */
  onSettings?(run: RunConfig): void;
  onWait(what: RunPart): void;
  /** Now and then, of a part that takes a while. */
  onProgress?(progress: { readonly what: RunPart } & DownloadReport): void;
}

/** A blob that a run has beside its settings and its graph. */
interface FilePart {
  readonly part: RunPart;
  readonly cid: Cid;
  readonly bytes: number;
  readonly bytesMax: number;
  /** Stores it without a download, if it can. */
  readonly importLocal?: (() => Promise<boolean>) | undefined;
}

/** What a run has from files. */
function filesOf({ initial, model, data, evaluation, follows }: RunConfig): readonly FilePart[] {
  const weights = (part: RunPart, cid: Cid, bytes: number): FilePart => ({
    part,
    cid,
    bytes,
    bytesMax: blobSizeMax,
  });
  const parts: FilePart[] = [];
  const tokenizer = tokenizerFileOf(data);
  if (tokenizer) {
    const { file, bytes } = tokenizer;
    parts.push({ part: 'tokenizer', cid: file, bytes, bytesMax: tokenizerBytesMax });
  }
  if (initial.seed === undefined)
    parts.push(weights('first weights', initial.tensors, 4 * initial.parameters));
  if (follows) parts.push(weights('first weights', follows.tensors, 4 * initial.parameters));
  if (model.frozen) parts.push(weights('frozen weights', model.frozen.tensors, frozenBytes(model.frozen)));
  for (const { file, bytes } of evaluation?.sets ?? [])
    parts.push({ part: 'evaluation set', cid: file, bytes, bytesMax: setBytesMax });
  return parts;
}

/** Repeats the download until a peer serves it. Chunks go to the disk as they arrive, and survive a restart. */
async function download(
  { part, cid, bytes, importLocal }: Omit<FilePart, 'bytesMax'>,
  { store, network, onWait, onProgress }: FetchComponents,
  signal: AbortSignal,
): Promise<void> {
  const { clock } = currentPorts();
  const meter = new DownloadMeter();
  let isLong = false;
  const report = (progress: DownloadProgress): void => {
    const measured = meter.report(progress, clock.now());
    // A part that arrives within the first second needs no progress.
    isLong ||= measured?.bytesPerSecond !== undefined && measured.bytes < measured.size;
    if (measured && isLong) onProgress?.({ what: part, ...measured });
  };
  const file = await store.openDownload(cid);
  try {
    checkRoom(part, bytes - file.bytesHere, store.directory);
    if (!file.manifest && (await importLocal?.())) return;
    onWait(part);
    for (let asks = 1; ; asks++)
      try {
        // A host that was restored from before an amendment finds the successor only at its volunteers.
        const volunteers = (asks > 1 && network.volunteers?.()) || [];
        const from = volunteers.filter((_, at) => at === asks % volunteers.length);
        await network.downloadBlob(cid, file, { from, bytesMax: bytes, signal, onProgress: report });
        return await file.finish(0);
      } catch (error) {
        if (signal.aborted || !(error instanceof NetworkError)) throw error;
        await sleep(clock, retryDelayMs(asks), signal);
      }
  } finally {
    file.close();
  }
}

/** Pins a part of the run, and downloads it unless the store has an intact copy. */
async function havePart(
  file: Omit<FilePart, 'bytesMax'>,
  components: FetchComponents,
  signal: AbortSignal,
): Promise<void> {
  components.store.pinBlob(file.cid);
  if (!(await verifyBlob(components.store, file.cid, { signal }))) await download(file, components, signal);
}

async function readPart(
  file: Omit<FilePart, 'bytesMax'>,
  components: FetchComponents,
  signal: AbortSignal,
): Promise<Uint8Array> {
  components.store.pinBlob(file.cid);
  for (;;) {
    const stored = await components.store.getBlob(file.cid);
    if (stored) return stored;
    await download(file, components, signal);
  }
}

const readSettings = (cid: Cid, components: FetchComponents, signal: AbortSignal): Promise<Uint8Array> =>
  readPart({ part: 'run settings', cid, bytes: runConfigBytesMax }, components, signal);

function checkRoom(what: RunPart, bytes: number, directory: string): void {
  const { freeBytes } = diskOf(directory);
  if (bytes > freeBytes)
    throw new StoreError(
      `Cannot download the run's ${what}: ${gigabytes(bytes)} are missing, but the disk of ${directory} has ` +
        `${gigabytes(freeBytes)} free. Free some space, or choose another data directory with --store.`,
      { code: 'disk-full', path: directory, bytes },
    );
}

function checkSize(what: RunPart, bytes: number, bytesMax: number): void {
  if (bytes > bytesMax)
    throw new PeerError(
      `Cannot download the run's ${what}: ${bytes} bytes exceed the limit of ${bytesMax}.`,
      { code: 'bad-run', bytes },
    );
}

export async function fetchSettings(
  runId: Cid,
  components: FetchComponents,
  signal: AbortSignal,
): Promise<RunConfig> {
  return checkedSettings(await readSettings(runId, components, signal), runId);
}

/** Stores the run's tokenizer, if it has one, without the model. */
export async function fetchTokenizer(
  run: RunConfig,
  components: FetchComponents,
  signal: AbortSignal,
): Promise<void> {
  const file = filesOf(run).find(({ part }) => part === 'tokenizer');
  if (!file) return;
  checkSize(file.part, file.bytes, file.bytesMax);
  await havePart(file, components, signal);
}

const checkGraphSize = ({ model, data }: Pick<RunConfig, 'model' | 'data'>): void =>
  checkSize('model graph', model.bytes, data.kind === 'own' ? graphlessBytesMax : graphBytesMax);

export function fetchGraph(
  { model, data }: RunConfig,
  components: FetchComponents,
  signal: AbortSignal,
): Promise<Uint8Array> {
  checkGraphSize({ model, data });
  return readPart({ part: 'model graph', cid: model.graph, bytes: model.bytes }, components, signal);
}

/**
 * Returns a run's settings and graph, and downloads its missing files into the store, waiting until a peer supplies
 * them. Throws `PeerError` `bad-run` if a file is too large or does not match the settings.
 */
export async function fetchRun(
  runId: Cid,
  components: FetchComponents,
  signal: AbortSignal,
): Promise<{ run: RunConfig; graph: Uint8Array }> {
  const run = await fetchSettings(runId, components, signal);
  checkGraphSize(run);
  const files = filesOf(run);
  for (const { part, bytes, bytesMax } of files) checkSize(part, bytes, bytesMax);
  components.onSettings?.(run);
  // A part's peer has all that the model's keepers have of the trunk: also its settings, and the weights of an untrained part.
  if (run.partOf) {
    const { tensors: cid } = decodeRunConfig(await readSettings(run.partOf, components, signal)).initial;
    await havePart({ part: 'first weights', cid, bytes: 4 * run.initial.parameters }, components, signal);
  }
  const graph = await fetchGraph(run, components, signal);
  for (const file of files) {
    const { part, cid, bytes } = file;
    const { adoptSnapshot } = components.store;
    const importLocal =
      adoptSnapshot && part.endsWith('weights')
        ? (): Promise<boolean> =>
            importCachedWeights({ run, graph, cid, bytes }, { ...components.store, adoptSnapshot }, signal)
        : undefined;
    await havePart({ ...file, importLocal }, components, signal);
    const found = components.store.wholeOf(cid)?.size;
    if (found !== bytes)
      throw new PeerError(
        `Wrong size of the run's ${part}: ${found} bytes, but the run settings declare ${bytes}.`,
        { code: 'bad-run' },
      );
  }
  return { run, graph };
}
