/** The features that a site sums: the input of the output layer in the product's graph of all-MiniLM-L6-v2. */

import type { ProbeSettings } from '@murmuration/base';
import { assert, createLayout } from '@murmuration/base';
import type { EvaluationBatch, InputValues, RunData } from '@murmuration/datasets';
import { parametersOf } from '@murmuration/graph';
import { downloadModel } from '@murmuration/models/hub';
import { encoderDefaults } from '@murmuration/recipe/presets';
import { openTokenizer } from '@murmuration/tokenizer';
import { classifierFromEncoder } from '../../../packages/run/src/prepare/classifier-from-encoder.ts';
import { openFrozenWeights } from '../../../packages/training/src/graph/frozen-weights.ts';
import type { RunModel } from '../../../packages/training/src/graph/run-model.ts';
import { finish, RecordReader } from '../../../packages/training/src/probe/records.ts';

const encoder = {
  repository: 'sentence-transformers/all-MiniLM-L6-v2',
  revision: '1110a243fdf4706b3f48f1d95db1a4f5529b4d41',
};

/** A row's target is its index, since the reader returns rows by length. */
function batchOf(rows: readonly (readonly number[])[]): EvaluationBatch {
  const context = Math.max(...rows.map(({ length }) => length));
  const input = (entryOf: (token: number) => bigint): InputValues => {
    const data = new BigInt64Array(rows.length * context);
    for (const [at, row] of rows.entries()) data.set(row.map(entryOf), at * context);
    return { type: 'int64', shape: [rows.length, context], data };
  };
  const indices = BigInt64Array.from(rows.keys(), BigInt);
  const targets: InputValues = { type: 'int64', shape: [rows.length], data: indices };
  const inputs = { input_ids: input(BigInt), attention_mask: input(() => 1n), targets };
  return { inputs, weight: rows.length, bytes: 0 };
}

export async function featuresOf(
  texts: readonly string[],
): Promise<{ readonly probe: ProbeSettings; readonly features: readonly Float32Array[] }> {
  const { model } = await classifierFromEncoder({
    path: await downloadModel(encoder, { isEncoder: true }),
    text: 'text',
    label: 'label',
    classes: ['a', 'b'],
    trains: encoderDefaults.train,
    frozenBits: 'auto',
    context: encoderDefaults.context,
    fromClassSums: true,
  });
  const { graph, data, parameters, tokenizer: file } = model;
  const column = data.kind === 'table' ? data.columns[0] : undefined;
  assert(model.probe && parameters && file && column?.type === 'text', 'an encoder gets a probe');
  const probe = model.probe as ProbeSettings;
  const tokenizer = openTokenizer({ ...column.tokenizer, file });
  const rows = texts.map((text) =>
    [tokenizer.begin ?? [], [...tokenizer.encode(text)], tokenizer.end ?? []].flat(),
  );
  const reader = new RecordReader({
    runModel: { model: graph, layout: createLayout(parametersOf(graph)) } as RunModel,
    frozen: openFrozenWeights(graph, model.frozen?.blob),
    data: { side: () => [batchOf(rows)] } as unknown as RunData,
    threads: 1,
    probe,
    areReused: false,
    initial: () => parameters,
  });
  const records = await finish(reader.frozen('training'));
  assert(records.length === texts.length, 'every text has features');
  const features = records.toSorted((a, b) => Number(a.labels[0]) - Number(b.labels[0]));
  return { probe, features: features.map((record) => record.features) };
}
