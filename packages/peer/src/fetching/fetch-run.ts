import {
  type Cid,
  chunkCids,
  decodeRunConfig,
  frozenBytes,
  hasManifest,
  matchesCid,
  parseManifest,
  type RunConfig,
  tokenizerFileOf,
} from '@murmuration/base';
import { setBytesMax } from '@murmuration/evaluations';
import { type DownloadProgress, type Network, NetworkError } from '@murmuration/network';
import { retryDelayMs } from '@murmuration/session';
import type { Store } from '@murmuration/store';
import {
  fetchProgressMs,
  graphBytesMax,
  runConfigBytesMax,
  tokenizerBytesMax,
  weightsBytesMax,
} from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { RunPart } from '../events/peer-event.ts';
import { sleep } from '../sleep.ts';

interface FetchComponents {
  readonly store: Pick<Store, 'getBlob' | 'openBlob' | 'putBlob' | 'pinBlob'>;
  readonly network: Pick<Network, 'fetchBlob'>;
  onWait(what: RunPart): void;
  /** Now and then, of a part that takes a while. */
  onProgress?(progress: { readonly what: RunPart; readonly bytes: number; readonly size: number }): void;
}

/** A blob that a run has beside its settings and its graph. */
interface FilePart {
  readonly part: RunPart;
  readonly cid: Cid;
  readonly bytes: number;
  readonly bytesMax: number;
}

/** What a run has from files. */
function filesOf({ initial, model, data, evaluation }: RunConfig): readonly FilePart[] {
  const weights = (part: RunPart, cid: Cid, bytes: number): FilePart => ({
    part,
    cid,
    bytes,
    bytesMax: weightsBytesMax,
  });
  const parts: FilePart[] = [];
  const tokenizer = tokenizerFileOf(data);
  if (tokenizer) {
    const { file, bytes } = tokenizer;
    parts.push({ part: 'tokenizer', cid: file, bytes, bytesMax: tokenizerBytesMax });
  }
  if (initial.seed === undefined)
    parts.push(weights('first weights', initial.tensors, 4 * initial.parameters));
  if (model.frozen) parts.push(weights('frozen weights', model.frozen.tensors, frozenBytes(model.frozen)));
  for (const { file, bytes } of evaluation?.sets ?? [])
    parts.push({ part: 'evaluation set', cid: file, bytes, bytesMax: setBytesMax });
  return parts;
}

/**
 * Whether the store has a file of the run. It is checked chunk by chunk: weights may be as large as all free memory,
 * and only the engine needs them. What has rotted is gone afterwards.
 */
async function holds(store: FetchComponents['store'], { cid, bytes, bytesMax }: FilePart): Promise<boolean> {
  const named = await store.openBlob(cid);
  if (!named || !hasManifest(cid)) return named?.size === bytes;
  const manifest = parseManifest(await named.read(0, named.size), bytesMax);
  for (const chunk of chunkCids(manifest)) if (!(await store.getBlob(chunk))) return false;
  return manifest.size === bytes;
}

async function haveBlob(
  cid: Cid,
  bytesMax: number,
  what: RunPart,
  { store, network, onWait, onProgress }: FetchComponents,
  signal: AbortSignal,
): Promise<Uint8Array> {
  store.pinBlob(cid);
  const stored = await store.getBlob(cid);
  if (stored) return stored;
  onWait(what);
  let reportedMs = performance.now();
  const report = ({ bytesHere, size }: DownloadProgress): void => {
    if (performance.now() - reportedMs < fetchProgressMs) return;
    reportedMs = performance.now();
    onProgress?.({ what, bytes: bytesHere, size });
  };
  for (let asks = 1; ; asks++)
    try {
      const bytes = await network.fetchBlob(cid, { bytesMax, signal, onProgress: report });
      await store.putBlob(cid, bytes);
      return bytes;
    } catch (error) {
      if (signal.aborted || !(error instanceof NetworkError)) throw error;
      await sleep(retryDelayMs(asks), signal);
    }
}

function checkSize(what: RunPart, bytes: number, bytesMax: number): void {
  if (bytes > bytesMax)
    throw new PeerError(
      `Cannot download the run's ${what}: ${bytes} bytes exceed the limit of ${bytesMax}.`,
      { code: 'bad-run', bytes },
    );
}

/**
 * The run's settings and its graph, from the store or from whoever has them; waits until somebody does. Afterwards its
 * files are in the store too. Throws `PeerError` `bad-run` for a run of which a part is too large or not what it
 * says.
 */
export async function fetchRun(
  runId: Cid,
  components: FetchComponents,
  signal: AbortSignal,
): Promise<{ run: RunConfig; graph: Uint8Array }> {
  const settings = await haveBlob(runId, runConfigBytesMax, 'run settings', components, signal);
  if (!matchesCid(settings, runId))
    throw new PeerError(`The run settings do not match the run id ${runId}.`, { code: 'bad-run', runId });
  const run = decodeRunConfig(settings);
  checkSize('model graph', run.model.bytes, graphBytesMax);
  const files = filesOf(run);
  for (const { part, bytes, bytesMax } of files) checkSize(part, bytes, bytesMax);
  const graph = await haveBlob(run.model.graph, run.model.bytes, 'model graph', components, signal);
  for (const file of files) {
    const { part, cid, bytes } = file;
    if (await holds(components.store, file)) {
      components.store.pinBlob(cid);
      continue;
    }
    const found = await haveBlob(cid, bytes, part, components, signal);
    if (found.length !== bytes)
      throw new PeerError(
        `Wrong size of the run's ${part}: ${found.length} bytes, but the run settings declare ${bytes}.`,
        { code: 'bad-run' },
      );
  }
  return { run, graph };
}
