import { basename, dirname, join, resolve } from 'node:path';
import { downloadPattern } from './folder/read-origin.ts';
import { readGguf } from './gguf/read-gguf.ts';
import { ollamaModelsIn } from './ollama-models.ts';

/** Converters name a model after its folder, which may be a snapshot's hash, `..`, or a path with the owner's name. */
export const isReadableName = (name: string | undefined): name is string =>
  name !== undefined && /\p{L}/u.test(name) && !/[0-9a-f]{32}|^[/~]|^\.+\/|\\|\/.*\//i.test(name);

function nameInside(path: string): string | undefined {
  try {
    return readGguf(path).metadata.optionalText('general.name');
  } catch {
    return undefined;
  }
}

/** Of a file that is named by its hash. Runs and their exports take the name, so it has no colon or slash. */
function blobNameOf(path: string): string {
  const ofOllama = ollamaModelsIn(dirname(dirname(path))).find((model) => model.path === path)?.name;
  const name = ofOllama?.replace(/.*\/|:latest$/g, '').replace(':', '-') ?? nameInside(path);
  return isReadableName(name) ? name : 'model';
}

/**
 * What people call the model at a path: `SmolLM2-135M-Instruct`, also for a snapshot in Hugging Face's cache, and
 * `qwen3-0.6b` for a file that Ollama stores.
 */
export function modelNameOf(path: string): string {
  const absolute = resolve(path);
  if (/^sha256-[0-9a-f]{64}(\.gguf)?$|^[0-9a-f]{64}$/.test(basename(absolute))) return blobNameOf(absolute);
  const file = /^(.+)\.(gguf|onnx)$/i.exec(basename(absolute))?.[1];
  return file ?? downloadPattern.exec(join(absolute, '/'))?.[2] ?? basename(absolute);
}
