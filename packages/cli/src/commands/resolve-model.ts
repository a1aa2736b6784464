import { existsSync } from 'node:fs';
import { checkModelSize, type ModelUse } from '@murmuration/run';
import { createDownloadView } from '../terminal/download-view.ts';
import { frozenBitsOf, type InitOptions } from './init-options.ts';
import { type RoleOptions, roleIn } from './machine-check.ts';

/** A model on this machine. */
export interface ResolvedModel {
  /** A folder, a GGUF file or an ONNX file. */
  readonly path: string;
  /** What people call it: `SmolLM2-135M-Instruct`. */
  readonly name: string;
}

/** What the options of a new run ask of a model. */
export const trainingUse = (
  options: Partial<Pick<InitOptions, 'train' | 'frozenBits' | 'store'>> & RoleOptions,
): ModelUse => ({
  kind: 'training',
  trains: options.train ?? { kind: 'all' },
  frozenBits: options.frozenBits ? frozenBitsOf[options.frozenBits] : 'auto',
  directory: options.store,
  role: roleIn(options),
});

async function download(text: string, use: ModelUse | 'tokenizer'): Promise<string> {
  const { downloadModel, hubNameOf } = await import('@murmuration/hub');
  const name = hubNameOf(text);
  if (!name) return text;
  const view = createDownloadView(name.repository.replace(/.*\//, ''));
  return downloadModel(name, {
    onProgress: view.show,
    onRetry: view.showRetry,
    ...(use === 'tokenizer'
      ? { isTokenizer: true }
      : {
          isEncoder: use.kind === 'training' && use.isEncoder === true,
          check: (header) => checkModelSize(name.repository, header, use),
        }),
  }).finally(view.close);
}

/**
 * Finds the model of a path or a Hugging Face name, and downloads it if need be, with progress on stderr. A model that
 * does not fit `use` is refused before its weights are downloaded. Throws as `downloadModel` and `checkModelSize`.
 */
export async function resolveModel(nameOrPath: string, use: ModelUse | 'tokenizer'): Promise<ResolvedModel> {
  const { isCheckpoint, modelNameOf, readModelHeader } = await import('@murmuration/checkpoints');
  const path = existsSync(nameOrPath) ? nameOrPath : await download(nameOrPath, use);
  const name = modelNameOf(path);
  if (use !== 'tokenizer' && use.kind === 'training' && isCheckpoint(path))
    await checkModelSize(name, readModelHeader(path), use);
  return { path, name };
}

/** The options with paths for the Hugging Face names in `--model` and `--tokenizer`. */
export async function resolveModelOptions<
  Options extends { readonly model?: string; readonly tokenizer?: string },
>(options: Options, use: ModelUse = { kind: 'evaluation' }): Promise<Options> {
  const { model, tokenizer } = options;
  return {
    ...options,
    ...(model && { model: (await resolveModel(model, use)).path }),
    ...(tokenizer &&
      tokenizer !== 'bytes' && { tokenizer: (await resolveModel(tokenizer, 'tokenizer')).path }),
  };
}
