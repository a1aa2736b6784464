import type { Model } from '@murmuration/graph';
import type { TinyEncoder } from '../../../../test/tiny-encoders.ts';
import { runGraph, tokensTensor } from '../graphs/run-graph.ts';

/** The logits of texts, padded with token 0 as in a run. */
export async function logitsOf(model: Model, ids: TinyEncoder['ids']): Promise<Float32Array> {
  const length = Math.max(...ids.map((row) => row.length));
  const padded = (rows: TinyEncoder['ids']) =>
    tokensTensor(rows.map((row) => Array.from({ length }, (_, at) => row[at] ?? 0)));
  const feeds = { input_ids: padded(ids), attention_mask: padded(ids.map((row) => row.map(() => 1))) };
  return (await runGraph(model, feeds)).logits as Float32Array;
}

export const furthest = (left: Float32Array, right: ArrayLike<number>): number =>
  Math.max(...left.map((value, index) => Math.abs(value - (right[index] as number))));
