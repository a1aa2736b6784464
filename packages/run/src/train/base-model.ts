/** Recognizes the model that a run was created from: by its weights, wherever they have moved, or else by its name or path. */
import { closeSync, existsSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { KiB, nameBlob } from '@murmuration/base';
import { type HubName, parseHubName } from '@murmuration/models/hub';
import { getJson, putJson } from '@murmuration/peer';
import { hashBytes, openStore, readStore } from '@murmuration/store';

const setting = 'base-model';

/** Training changes most of a file of weights, so evenly spaced samples tell models apart. */
const samples = { count: 256, bytes: 4 * KiB } as const;

interface BaseModel {
  readonly source: HubName | string;
  readonly fingerprint: string;
}

const sourceOf = (model: string): HubName | string => parseHubName(model) ?? resolve(model);

function sampledHash(path: string): string {
  const stride = Math.ceil(statSync(path).size / samples.count);
  const bytes = new Uint8Array(samples.count * samples.bytes);
  const file = openSync(path, 'r');
  try {
    for (let at = 0; at < samples.count; at++)
      readSync(file, bytes, at * samples.bytes, samples.bytes, at * stride);
  } finally {
    closeSync(file);
  }
  return nameBlob(bytes, hashBytes).cid;
}

/** Empty where there are no weights. */
function fingerprintOf(path: string): string {
  if (!existsSync(path)) return '';
  if (!statSync(path).isDirectory()) return sampledHash(path);
  const names = readdirSync(path).filter((name) => /^[^.].*\.(safetensors|gguf)$/i.test(name));
  return names
    .sort()
    .map((name) => fingerprintOf(join(path, name)))
    .join('');
}

/** `model` is what the user named, and `path` where it was found. */
export function rememberBaseModel(directory: string, model: string, path: string): void {
  using store = openStore({ directory });
  putJson(store, setting, { source: sourceOf(model), fingerprint: fingerprintOf(path) } satisfies BaseModel);
}

/** `undefined` if the directory has no record: its peer joined the run, or an earlier release created it. */
export function isBaseModel(directory: string, model: string): boolean | undefined {
  const known = readStore(directory, (store) => getJson<BaseModel>(store, setting));
  if (!known) return undefined;
  const fingerprint = fingerprintOf(model);
  return fingerprint ? fingerprint === known.fingerprint : isDeepStrictEqual(sourceOf(model), known.source);
}
