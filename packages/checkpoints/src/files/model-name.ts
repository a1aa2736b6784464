import { basename, join, resolve } from 'node:path';
import { downloadPattern } from './folder/read-origin.ts';

/** What people call the model at a path: `SmolLM2-135M-Instruct`, also for a snapshot in Hugging Face's cache. */
export function modelNameOf(path: string): string {
  const absolute = resolve(path);
  const file = /^(.+)\.(gguf|onnx)$/i.exec(basename(absolute))?.[1];
  return file ?? downloadPattern.exec(join(absolute, '/'))?.[2] ?? basename(absolute);
}
