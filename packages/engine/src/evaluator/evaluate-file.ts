import { tmpdir } from 'node:os';
import { EngineError, type FileSettings, type TextSettings } from '@murmuration/base';
import {
  evaluationBatches,
  evaluationContextMax,
  examplesOf,
  readCorpusOnce,
  surprise,
} from '@murmuration/datasets';
import type { Writer } from '@murmuration/training';
import { checkGrows } from '@murmuration/training';
import type { Evaluation } from './evaluator.ts';
import { createExportedModel, type ExportedModel, readExportedModel } from './exported-model.ts';
import { exchangesOf, type GeneratedAnswers, scoreAnswers } from './own-text/generated-answers.ts';

/** No token: the target of one that is read and never predicted. */
const ignored = -1;

/**
 * Opens a model of text that `exportOnnx` wrote: its loss is known without a run. Throws `EngineError` `bad-graph`,
 * `disk`, `no-runtime`, `not-a-text-model`.
 */
export async function openTextModel(path: string): Promise<ExportedModel> {
  try {
    const model = await createExportedModel(readExportedModel(path), path);
    model.inputs.forEach(checkGrows);
    return model;
  } catch (error) {
    if (!(error instanceof EngineError) || error.code !== 'bad-graph') throw error;
    throw new EngineError(
      `${error.message.replace(/\.$/, '')}. To evaluate another kind of model, use the data directory of a ` +
        'peer, which defines the loss.',
      { code: 'bad-graph', path },
      { cause: error },
    );
  }
}

/** Measures a model on all of some text: the tokens and windows are those of `Engine.evaluate`. Throws as text is read. */
export async function evaluateFiles(
  model: ExportedModel,
  data: readonly string[],
  settings: TextSettings & FileSettings,
): Promise<Evaluation> {
  const { tokenizer, context, modelContext = 0 } = model;
  const files = { ...settings, paths: data, seed: '', tokenizer, learnsAll: false, isEvaluationSet: true };
  const text = await readCorpusOnce(tmpdir(), files, 0);
  let [nats, measured, bytes] = [0, 0, 0];
  let skipped: Evaluation['skipped'];
  try {
    const windows = evaluationBatches(text.training, {
      context,
      conversationContext: Math.max(context, Math.min(modelContext, evaluationContextMax)),
      batch: 1,
      ignored,
      part: 'all',
      onSkipped: (all) => {
        skipped = all;
      },
    });
    for (const window of windows) {
      const { tokens, targets, columns, predicted } = window;
      const logits = await model.logits(tokens);
      const vocabulary = logits.length / columns;
      for (const [at, target] of targets.entries())
        if (target !== BigInt(ignored))
          nats += surprise(logits.subarray(at * vocabulary, (at + 1) * vocabulary), Number(target));
      measured += predicted;
      bytes += window.bytes;
    }
  } finally {
    text.close();
  }
  const loss = nats / measured;
  return {
    loss,
    bitsPerByte: nats / Math.LN2 / bytes,
    bytes,
    part: 'all',
    measured,
    unit: 'tokens',
    ...(skipped && { skipped }),
  };
}

/** Generates answers for up to `examples` conversations of some text. The writer is opened only if there are any. */
export async function answerFiles(
  { tokenizer, context }: ExportedModel,
  openWriter: () => Promise<Writer>,
  {
    examples,
    ...files
  }: TextSettings & FileSettings & { readonly paths: readonly string[]; readonly examples: number },
): Promise<GeneratedAnswers | undefined> {
  const text = await readCorpusOnce(
    tmpdir(),
    { ...files, seed: '', tokenizer, learnsAll: false, isEvaluationSet: true },
    0,
  );
  let writer: Writer | undefined;
  try {
    const { conversations } = examplesOf(undefined, text.training, { context, ignored, seed: '' });
    const exchanges = exchangesOf(conversations, examples);
    if (exchanges.length === 0) return undefined;
    writer = await openWriter();
    return { examples: exchanges.length, ...(await scoreAnswers(writer, tokenizer, exchanges)) };
  } finally {
    text.close();
    await writer?.close();
  }
}
