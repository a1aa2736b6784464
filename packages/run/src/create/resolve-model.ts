import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isCheckpoint, modelNameOf, readConfig, readModelHeader } from '@murmuration/models';
import { checkModelSize, type ModelUse } from '../prepare/model-size.ts';
import { roleIn } from './machine-check.ts';
import type { Following } from './progress.ts';
import type { Request } from './request.ts';

/** A model on this machine. */
export interface ResolvedModel {
  /** A folder, a GGUF file or an ONNX file. */
  readonly path: string;
  /** What people call it: `SmolLM2-135M-Instruct`. */
  readonly name: string;
}

/** What the options of a new run ask of a model. */
export const trainingUse = (options: Request): ModelUse => ({
  kind: 'training',
  trains: options.train ?? { kind: 'all' },
  frozenBits: options.frozenBits ?? 'auto',
  directory: options.directory,
  role: roleIn(options),
});

async function download(
  text: string,
  use: ModelUse | 'tokenizer',
  { signal, onProgress }: Following,
): Promise<string> {
  const { downloadModel, hubNameOf } = await import('@murmuration/models/hub');
  const name = hubNameOf(text);
  if (!name) return text;
  const shown = name.repository.replace(/.*\//, '');
  return downloadModel(name, {
    signal,
    onProgress: (progress) => onProgress?.({ kind: 'download', name: shown, ...progress }),
    onRetry: (reason, pauseMs) => onProgress?.({ kind: 'download-retry', name: shown, reason, pauseMs }),
    ...(use === 'tokenizer'
      ? { isTokenizer: true }
      : {
          isEncoder: use.kind === 'training' && use.isEncoder === true,
          isImageModel: use.kind === 'training' && use.isImageModel === true,
          isSpeechModel: use.kind === 'training' && use.isSpeechModel === true,
          check: (header) => checkModelSize(name.repository, header, use),
        }),
  });
}

/**
 * Finds the model of a path or a Hugging Face name, and downloads it if need be. A model that
 * does not fit `use` is refused before its weights are downloaded. Throws as `downloadModel` and `checkModelSize`.
 */
export async function resolveModel(
  nameOrPath: string,
  use: ModelUse | 'tokenizer',
  following: Following,
): Promise<ResolvedModel> {
  const path = existsSync(nameOrPath) ? nameOrPath : await download(nameOrPath, use, following);
  const name = modelNameOf(path);
  if (use !== 'tokenizer' && use.kind === 'training' && isCheckpoint(path))
    await checkModelSize(name, readModelHeader(path), use);
  return { path, name };
}

/** The options with paths for the Hugging Face names in `--model` and `--tokenizer`. */
export async function resolveModelOptions<
  Options extends { readonly model?: string; readonly tokenizer?: string },
>(options: Options, use: ModelUse, following: Following): Promise<Options> {
  const { model, tokenizer } = options;
  return {
    ...options,
    ...(model && { model: (await resolveModel(model, use, following)).path }),
    ...(tokenizer &&
      tokenizer !== 'bytes' && { tokenizer: (await resolveModel(tokenizer, 'tokenizer', following)).path }),
  };
}

/** The `config.json` of a model, or an empty one. It is downloaded only if `mayDownload`. */
export async function configOf(
  { model, signal }: Request,
  mayDownload: () => boolean,
): Promise<ReturnType<typeof readConfig>> {
  if (model === undefined) return {};
  const file = join(model, 'config.json');
  if (existsSync(model)) return existsSync(file) ? readConfig(file, model) : {};
  const { findConfig } = await import('@murmuration/models/hub');
  return (await findConfig(model, { mayDownload, signal })) ?? {};
}
