/** The pixel range of a new run. It never depends on the founder's data: other peers may have other images. */

import { type PixelRange, pixelRangeKey, pixelRangeSchema } from '@murmuration/base';
import { frozenOf, parametersOf } from '@murmuration/graph';
import type { RunModel } from '@murmuration/peer';
import { answerOf } from '@murmuration/system';
import { badOption } from '../errors.ts';

/** Metadata that another program has damaged do not count. */
const exportedRange = ({ graph }: RunModel): PixelRange | undefined =>
  answerOf(() => pixelRangeSchema.parse(JSON.parse(graph.metadata[pixelRangeKey] ?? '')));

/** Throws `RunError` `bad-option` for a range without a model of images. */
export async function withPixelRange(model: RunModel, given: PixelRange | undefined): Promise<RunModel> {
  const { data, graph } = model;
  if (data.kind === 'arrays') {
    const { pictureInputOf } = await import('@murmuration/datasets');
    const weights = new Set([...parametersOf(graph), ...frozenOf(graph)].map(({ name }) => name));
    if (graph.graph.inputs.some((input) => !weights.has(input.name) && pictureInputOf(input)))
      return { ...model, data: { ...data, pixelRange: given ?? exportedRange(model) ?? 'per-image' } };
  }
  if (given) throw badOption('--pixel-range requires a model that reads images. Omit it.');
  return model;
}
