/**
 * A model that is complete in the cache needs no request. Otherwise the steps go from cheap to costly, and each can
 * refuse: the list of files, config.json, the headers of the weights, the disk's room, and only then the weights.
 */

import { existsSync, statfsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { REGEX_COMMIT_HASH } from '@huggingface/hub';
import { checkArchitecture, weightShapes } from '../check-header.ts';
import type { ModelHeader } from '../checkpoint.ts';
import { CheckpointError } from '../errors.ts';
import { configName, readConfig, shardsName } from '../files/folder/open-folder.ts';
import { safetensorsIn } from '../files/folder/read-safetensors.ts';
import { shardNames } from '../files/folder/read-shards.ts';
import { ggufHeaderIn } from '../files/model-header.ts';
import { preprocessorName } from '../vision/preprocessing.ts';
import { RepositoryCache } from './cache.ts';
import { cachedTimeoutMs, parallelFiles } from './defaults.ts';
import { downloadBlob, presentBytes } from './download-blob.ts';
import { HubError } from './errors.ts';
import { type HubName, hubNameOf } from './hub-name.ts';
import {
  isGguf,
  mainFileOf,
  noModelError,
  smallNames,
  tokenizerName,
  wordPiecesName,
} from './model-files.ts';
import { openRemote, type Remote, type RemoteFile } from './remote.ts';
import { parseRemote } from './remote-header.ts';
import { type OnRetry, Retries } from './retries.ts';
import { type HubSettings, hubSettings } from './settings.ts';

/** Of all files that the cache lacked; `bytes` begins with what earlier tries left. */
export interface DownloadProgress {
  readonly bytes: number;
  readonly totalBytes: number;
}

export interface DownloadInit {
  /** By the environment unless given. */
  readonly settings?: HubSettings;
  /** Only the tokenizer's files are needed. */
  readonly isTokenizer?: boolean;
  /** The model must be a text encoder, such as BERT, instead of a text generation model. */
  readonly isEncoder?: boolean;
  /** The model must be an image model, such as ViT. */
  readonly isImageModel?: boolean;
  /** The model must be a speech model, such as Whisper. */
  readonly isSpeechModel?: boolean;
  /** May throw to refuse a model before its weights are downloaded. */
  check?(header: ModelHeader): void | Promise<void>;
  onProgress?(progress: DownloadProgress): void;
  readonly onRetry?: OnRetry;
  /** Rejects the download with its reason. The next download resumes. */
  readonly signal?: AbortSignal | undefined;
}

interface Job extends DownloadInit {
  readonly name: HubName;
  readonly cache: RepositoryCache;
  readonly remote: Remote;
}

/** A model in the cache. Python leaves out small files that it does not need: then it is not complete. */
interface Cached {
  readonly commit: string;
  readonly path: string;
  readonly isComplete: boolean;
}

function findCached(
  cache: RepositoryCache,
  name: HubName,
  { isTokenizer = false, isImageModel }: DownloadInit,
): Cached | undefined {
  const commit = cache.commitOf(name.revision ?? 'main');
  if (commit === undefined) return undefined;
  const [folder, names] = [cache.snapshot(commit), cache.names(commit)];
  const main = mainFileOf(names, name, isTokenizer, isImageModel);
  if (main === undefined) return undefined;
  if (isGguf(main)) return { commit, path: join(folder, main), isComplete: true };
  if (main === shardsName && !shardNames(join(folder, main)).every((shard) => names.includes(shard)))
    return undefined;
  const isComplete = smallNames.every((small) => names.includes(small) || cache.lacks(commit, small));
  return { commit, path: folder, isComplete };
}

async function mapInParallel<Item, Result>(
  items: readonly Item[],
  map: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const queue = items.entries();
  const work = async (): Promise<void> => {
    for (const [index, item] of queue) results[index] = await map(item);
  };
  await Promise.all(Array.from({ length: parallelFiles }, work));
  return results;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

function checkRoom({ repository }: HubName, folder: string, bytes: number): void {
  const { bavail, bsize, blocks } = statfsSync(folder);
  const megabytes = (count: number): string => `${Math.ceil(count / 1e6).toLocaleString('en')} MB`;
  if (blocks === 0 || bytes <= bavail * bsize) return;
  throw new HubError(
    `Cannot download ${repository}: it needs ${megabytes(bytes)}, and ${megabytes(bavail * bsize)} are free in ${folder}. Free some space, or set HF_HUB_CACHE to a folder on another disk`,
    { code: 'disk-full', bytes },
  );
}

async function fetchFiles(
  job: Job,
  files: readonly RemoteFile[],
  onProgress?: Job['onProgress'],
): Promise<void> {
  const { cache, remote } = job;
  const missing = files
    .filter((file) => !existsSync(cache.pathOf(file)))
    .map((file) => ({ file, blob: cache.blobOf(file), bytes: presentBytes(cache.blobOf(file)) }));
  if (!missing[0]) return;
  const totalBytes = sum(missing.map(({ file }) => file.size));
  const progress = (): DownloadProgress => ({ bytes: sum(missing.map(({ bytes }) => bytes)), totalBytes });
  checkRoom(job.name, dirname(missing[0].blob), totalBytes - progress().bytes);
  onProgress?.(progress());
  await mapInParallel(missing, (each) => {
    const onBytes = (bytes: number): void => {
      each.bytes = bytes;
      onProgress?.(progress());
    };
    return downloadBlob({ remote, file: each.file, blob: each.blob, onBytes });
  });
  // In order, with the weights last: whoever finds them finds the rest.
  cache.link(missing.map(({ file }) => file));
}

/** The files of weights, after their headers have passed all checks. */
async function checkedWeights(
  job: Job,
  main: RemoteFile,
  config: ModelHeader['config'],
  find: (name: string) => RemoteFile,
): Promise<readonly RemoteFile[]> {
  const { cache, remote } = job;
  if (main.name === shardsName) await fetchFiles(job, [main]);
  const weights = main.name === shardsName ? shardNames(cache.pathOf(main)).map(find) : [main];
  if (weights.every((file) => existsSync(cache.pathOf(file)))) return weights;
  const shards = (): Promise<ModelHeader['tensors'][]> =>
    mapInParallel(weights, (file) => parseRemote(remote, file, safetensorsIn));
  const header = isGguf(main.name)
    ? await parseRemote(remote, main, ggufHeaderIn)
    : { config, tensors: new Map((await shards()).flatMap((tensors) => [...tensors])) };
  weightShapes(header);
  await job.check?.(header);
  return weights;
}

async function download(job: Job, commit: string): Promise<string> {
  const { name, cache, remote, isTokenizer = false, isImageModel } = job;
  const files = await remote.list(commit);
  const find = (wanted: string): RemoteFile => {
    const file = files.get(wanted);
    if (file) return file;
    throw new HubError(`${name.repository} is incomplete: it has no ${wanted}. Choose another model`, {
      code: 'unsupported',
    });
  };
  const names = [...files.keys()];
  const main = mainFileOf(names, name, isTokenizer, isImageModel);
  const isFile = main !== undefined && isGguf(main);
  let config: ModelHeader['config'] = {};
  // An unsupported architecture comes first: converting that model's files would not help.
  if (
    !isTokenizer &&
    !isFile &&
    name.quantization === undefined &&
    files.has(configName) &&
    (main || !names.some(isGguf))
  ) {
    await fetchFiles(job, [find(configName)]);
    config = readConfig(cache.pathOf(find(configName)), name.repository);
    checkArchitecture(config, job);
  }
  if (main === undefined) throw noModelError(names, name, isTokenizer, isImageModel);
  const weights = isTokenizer && !isFile ? [] : await checkedWeights(job, find(main), config, find);
  const small = isFile
    ? []
    : [
        ...smallNames,
        ...(files.has(tokenizerName) ? [] : [wordPiecesName]),
        ...(isImageModel ? [preprocessorName] : []),
      ];
  await fetchFiles(job, [...small.flatMap((each) => files.get(each) ?? []), ...weights], job.onProgress);
  for (const each of small) if (!files.has(each)) cache.setLacking(commit, each);
  cache.setCommit(name.revision ?? 'main', commit);
  return isFile ? cache.pathOf(find(main)) : cache.snapshot(commit);
}

function withName(error: unknown, { repository }: HubName): unknown {
  if (!(error instanceof CheckpointError) || error.message.startsWith(repository)) return error;
  const remedy = /\. [A-Z]/.test(error.message) ? '' : '. Choose another text generation model';
  return new CheckpointError(`${repository} is not supported: ${error.message}${remedy}`, error.facts, {
    cause: error,
  });
}

/**
 * The path of a model's folder or GGUF file in the cache, downloaded if it is not there. A name with a branch or tag
 * is checked for a newer commit; the cached one is used if the hub cannot be reached.
 *
 * @throws HubError, CheckpointError, and what `check` throws
 */
export async function downloadModel(name: HubName, init: DownloadInit = {}): Promise<string> {
  const { settings = hubSettings() } = init;
  const { repository, revision = 'main' } = name;
  const cache = new RepositoryCache(settings.cache, repository);
  const cached = findCached(cache, name, init);
  const isPinned = REGEX_COMMIT_HASH.test(revision);
  const asksForNewest = name.revision !== undefined && !isPinned;
  if (cached && (settings.isOffline || (cached.isComplete && !asksForNewest))) return cached.path;
  if (settings.isOffline)
    throw new HubError(
      `${repository} is not in the cache ${settings.cache}, and offline mode is on. Unset HF_HUB_OFFLINE (or TRANSFORMERS_OFFLINE) to download it`,
      { code: 'offline', repository },
    );
  const controller = new AbortController();
  const signal = AbortSignal.any([controller.signal, ...(init.signal ? [init.signal] : [])]);
  const retries = new Retries(signal, init.onRetry);
  const jobOf = (hasCopy: boolean): Job => {
    const timeoutMs = hasCopy ? Math.min(cachedTimeoutMs, settings.timeoutMs) : settings.timeoutMs;
    const remote = openRemote(name, { ...settings, timeoutMs }, signal, hasCopy ? undefined : retries);
    return { ...init, name, cache, remote };
  };
  let commit = isPinned ? revision : asksForNewest ? undefined : cached?.commit;
  try {
    commit ??= await jobOf(cached !== undefined).remote.commitOf(revision);
    if (cached?.isComplete && cached.commit === commit) return cached.path;
    return await download(jobOf(cached?.commit === commit), commit);
  } catch (error) {
    init.signal?.throwIfAborted();
    if (cached && (commit ?? cached.commit) === cached.commit) return cached.path;
    throw withName(error, name);
  } finally {
    controller.abort();
  }
}

/**
 * The `config.json` of a Hugging Face name: from the cache, or else downloaded. It gives `undefined` on any failure, which
 * `downloadModel` then reports.
 */
export async function findConfig(
  text: string,
  {
    mayDownload,
    signal,
    settings: given,
  }: Pick<DownloadInit, 'signal' | 'settings'> & { mayDownload(): boolean },
): Promise<ModelHeader['config'] | undefined> {
  try {
    const [name, settings] = [hubNameOf(text), given ?? hubSettings()];
    if (!name || name.quantization !== undefined) return undefined;
    const { repository, revision = 'main' } = name;
    const cache = new RepositoryCache(settings.cache, repository);
    const cached = join(cache.snapshot(cache.commitOf(revision) ?? ''), configName);
    if (existsSync(cached)) return readConfig(cached, repository);
    if (settings.isOffline || !mayDownload()) return undefined;
    const remote = openRemote(name, settings, signal ?? new AbortController().signal, undefined);
    const file = (await remote.list(await remote.commitOf(revision))).get(configName);
    if (file) await fetchFiles({ name, cache, remote }, [file]);
    return file && readConfig(cache.pathOf(file), repository);
  } catch {
    signal?.throwIfAborted();
    return undefined;
  }
}
