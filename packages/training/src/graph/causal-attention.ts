/** Finds out which attention of a model is causal, by computing its masks, and lets a step skip what they hide. */
import {
  attentionMasks,
  type Model,
  type Node,
  pruneModel,
  simplifyModel,
  splitAttention,
} from '@murmuration/graph';
import type { Tensor } from 'onnxruntime-node';
import { createSession, runSession } from '../runtime/session.ts';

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
  const output = 'engine.mask';
  const copy: Node = {
    name: output,
    operator: 'Identity',
    domain: '',
    inputs: [value],
    outputs: [output],
    attributes: {},
  };
  const alone: Model = {
    ...rest,
    graph: { ...graph, nodes: [...graph.nodes, copy], outputs: [{ name: output, type: 'float32' }] },
  };
  const session = await createSession(alone, 1);
  try {
    const feeds = Object.fromEntries(session.inputNames.map((name) => [name, given[name] as Tensor]));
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
