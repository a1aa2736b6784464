/** Ollama stores a model as `blobs/sha256-…`, and names it in `manifests/HOST/OWNER/MODEL/TAG`. */
import { statSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { type Config, isConfig } from '../graphs/settings.ts';
import { entriesBelow } from './entries-below.ts';
import { readJsonObject } from './storage/read-json.ts';

export interface OllamaModel {
  /** As `ollama list` prints it: `qwen3:0.6b`. */
  readonly name: string;
  /** Its GGUF file, which may be missing. */
  readonly path: string;
}

function layersIn(manifest: string): readonly Config[] {
  try {
    const { layers } = statSync(manifest).isFile() ? readJsonObject(manifest) : {};
    return Array.isArray(layers) ? layers.filter(isConfig) : [];
  } catch {
    return [];
  }
}

/**
 * The models in Ollama's folder. Several names can share a file: those that the user derived from another model come
 * last. A model with an adapter is left out, since its file contains only the base model.
 */
export function ollamaModelsIn(folder: string): readonly OllamaModel[] {
  const manifests = join(folder, 'manifests');
  const models = entriesBelow(manifests, 4).flatMap((manifest) => {
    const layers = layersIn(manifest);
    const [weights, adapter] = ['model', 'adapter'].map((kind) =>
      layers.find(({ mediaType }) => mediaType === `application/vnd.ollama.image.${kind}`),
    );
    const digest = weights?.digest;
    if (adapter || typeof digest !== 'string' || !/^sha256:[0-9a-f]{64}$/.test(digest)) return [];
    const [host, owner, model, tag] = relative(manifests, manifest).split(sep);
    const name = `${host}/${owner}/${model}:${tag}`.replace(/^registry\.ollama\.ai\/(library\/)?/, '');
    // `from` is another model's name, or the file's own path in a model that was imported.
    const isDerived = typeof weights?.from === 'string' && !weights.from.includes(digest.slice(-64));
    return [{ name, path: join(folder, 'blobs', digest.replace(':', '-')), isDerived }];
  });
  return models.sort((a, b) => Number(a.isDerived) - Number(b.isDerived));
}
