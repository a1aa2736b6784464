import {
  createExportedModel,
  type ExportedModel,
  openTextModel,
  readExportedModel,
} from '@murmuration/engine';
import { contextOf, graphOf, isCheckpoint, openCheckpoint } from '@murmuration/models';
import { byteTokenizer, openTokenizer } from '@murmuration/tokenizer';
import type { PromptedModel } from './measure-prompts.ts';
import { checkpointOf } from './newest-model.ts';

/** Tokens that an open model looks back while it is measured: more take memory, and hardly change the loss. */
const contextMax = 512;

function readCheckpoint(file: string): PromptedModel {
  const checkpoint = openCheckpoint(file);
  const tokenizer = checkpoint.tokenizer ? openTokenizer(checkpoint.tokenizer) : byteTokenizer;
  return { checkpoint, tokenizer, context: Math.min(contextMax, contextOf(checkpoint)) };
}

/** Nothing for a model that was imported as ONNX. */
export function promptedModelIn(file: string): PromptedModel | undefined {
  if (isCheckpoint(file)) return readCheckpoint(file);
  const exported = readExportedModel(file);
  const checkpoint = checkpointOf(exported);
  return checkpoint && { checkpoint, context: exported.context, tokenizer: exported.tokenizer };
}

/**
 * Opens a model of text on disk to measure it: an open one (a folder of Hugging Face, a GGUF file), or what
 * `exportModel` wrote. Throws as `openCheckpoint` and `openTextModel`.
 */
async function openFile(file: string): Promise<ExportedModel> {
  if (!isCheckpoint(file)) return openTextModel(file);
  const { checkpoint, context, tokenizer } = readCheckpoint(file);
  return createExportedModel({ model: graphOf(checkpoint), context, tokenizer }, file);
}

/** Opens a model on disk for some work with it. */
export async function withFile<Result>(
  file: string,
  work: (model: ExportedModel) => Promise<Result>,
): Promise<Result> {
  const model = await openFile(file);
  try {
    return await work(model);
  } finally {
    await model.release();
  }
}
