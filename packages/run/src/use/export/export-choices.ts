/** What to know before an export: which kinds the run supports, and what the destination contains. */

import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { taskTraitsOf } from '@murmuration/base';
import { adaptersOf, readModel } from '@murmuration/graph';
import { ggufDescriptionOf, hasGgufForm, modelTypeOf } from '@murmuration/models';
import { readStore } from '@murmuration/store';
import { answerOf } from '@murmuration/system';
import { runOf } from '../../run-of.ts';
import type { SaveModelOptions } from './save-model.ts';

/**
 * The kinds of `saveModel`, `onnx` aside, that fit the run's architecture and training method; `undefined` until the peer
 * has the graph. It reads no weights, so an unusual tokenizer or setting can still fail an export.
 * Throws `RunError` `no-store`.
 */
export async function exportKindsOf(
  directory: string,
): Promise<readonly SaveModelOptions['kind'][] | undefined> {
  return readStore(directory, async (store) => {
    const { run } = await runOf(store);
    const task = taskTraitsOf(run.data);
    const kinds = task.exports.filter((kind) => kind !== 'onnx');
    if (!task.generates) return kinds;
    const graph = await store.getBlob(run.model.graph);
    if (!graph) return undefined;
    const model = readModel(graph);
    const type = modelTypeOf(model);
    if (type === undefined) return [];
    const hasAdapters = adaptersOf(model).length > 0;
    const hasGguf = hasGgufForm(type);
    const fits = {
      transformers: true,
      gguf: hasGguf,
      ollama: hasGguf,
      peft: hasAdapters,
      'gguf-adapter': hasAdapters && hasGguf,
    };
    return kinds.filter((kind) => fits[kind]);
  });
}

/** The round of the model that `saveModel` wrote to a folder or GGUF file; `undefined` for anything else. */
export async function exportedRound(path: string): Promise<number | undefined> {
  const round = answerOf(() =>
    statSync(path).isFile()
      ? Number(/^Round (\d+) of the Murmuration run /.exec(ggufDescriptionOf(path) ?? '')?.[1])
      : JSON.parse(readFileSync(join(path, 'murmuration.json'), 'utf8')).round,
  );
  return Number.isInteger(round) ? round : undefined;
}
