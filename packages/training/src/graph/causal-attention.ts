/** Finds out which attention of a model is causal, by computing its masks, and lets a step skip what they hide. */
import {
  attentionMasks,
  createGraphBuilder,
  type Model,
  pruneModel,
  simplifyModel,
  splitAttention,
} from '@murmuration/graph';
import type { Tensor } from 'onnxruntime-node';
import { createSession, runSession } from '../runtime/session.ts';
import { wantedBy } from './training-graph.ts';

/** Added to a score, this leaves nothing of its probability; scores are some tens apart. */
const hidden = -10_000;

/**
 * Whether each query sees itself or an earlier key, and none of the later ones: over the last two axes, of one size.
 */
function isCausal(data: Float32Array, length: number): boolean {
  for (let row = 0; row < data.length / length; row++) {
    const values = data.subarray(row * length, (row + 1) * length);
    const query = row % length;
    if (!values.subarray(query + 1).every((value) => value <= hidden)) return false;
    if (!values.subarray(0, query + 1).some((value) => value > hidden)) return false;
  }
  return true;
}

/** A value that depends on nothing but what is given. */
async function computed(
  model: Model,
  value: string,
  given: Readonly<Record<string, Tensor>>,
): Promise<Tensor | undefined> {
  const { graph, ...rest } = pruneModel(model, [value]);
  if (!graph.inputs.every(({ name }) => Object.hasOwn(given, name))) return undefined;
  const alone = createGraphBuilder('mask', { ...rest, graph: { ...graph, outputs: [] } });
  const output = alone.node('Identity', [value]);
  alone.output(output, 'float32');
  const session = await createSession(alone.model(), 1);
  try {
    const feeds = wantedBy(session.inputNames, given);
    return (await runSession(session, feeds, [output]))[output] as Tensor;
  } finally {
    await session.release();
  }
}

/**
 * A model of fixed sizes whose causal attention works in blocks. `given` has the values of weights that never train:
 * masks are often among them. What depends on samples or parameters stays as it is.
 */
export async function withCausalBlocks(
  model: Model,
  given: Readonly<Record<string, Tensor>>,
): Promise<Model> {
  const simple = simplifyModel(model);
  const causal = new Set<string>();
  for (const mask of attentionMasks(simple)) {
    const { data, dims } = (await computed(simple, mask, given)) ?? { data: new Float32Array(), dims: [] };
    if (data.length > 0 && isCausal(data as Float32Array, dims.at(-1) ?? 1)) causal.add(mask);
  }
  return causal.size === 0 ? model : splitAttention(simple, causal);
}
