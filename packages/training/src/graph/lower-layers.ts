/** The layers of a packed model below its first trained parameter. Their output never changes, so it can be cached. */
import type { Inputs } from '@murmuration/datasets';
import { inferShapes, type Model, pruneModel } from '@murmuration/graph';
import { createTensor } from '../runtime/load-runtime.ts';
import type { IntegerWeights } from './integer-weights.ts';
import { loadPackedSession } from './packed-program.ts';
import type { ProgramInit } from './program.ts';
import type { RunModel } from './run-model.ts';

export interface Cut {
  /** Of the residual stream between the parts, [tokens, width]. */
  readonly name: string;
  readonly width: number;
  readonly lower: Model;
  readonly upper: Model;
}

/** At the last sum before any trained parameter through which all of the embedding flows, if there is one. */
export function cutOf(model: Model, { layout }: RunModel): Cut | undefined {
  const { nodes, inputs } = model.graph;
  const trained = new Set(layout.slots.map(({ name }) => name));
  const first = nodes.findIndex((node) => node.inputs.some((name) => trained.has(name)));
  const width = Number(inferShapes(pruneModel(model, ['embedded'])).get('embedded')?.shape?.[1]);
  const sums = nodes.slice(0, first).filter(({ operator }) => operator === 'Add');
  for (const sum of sums.reverse()) {
    const [name = ''] = sum.outputs;
    const stream = { name, type: 'float32', shape: ['tokens', width] } as const;
    const graph = {
      ...model.graph,
      nodes: nodes.filter((node) => node !== sum),
      inputs: [...inputs, stream],
    };
    const upper = pruneModel({ ...model, graph }, ['loss']);
    if (!upper.graph.nodes.some(({ outputs }) => outputs.includes('embedded')))
      return { name, width, upper, lower: pruneModel(model, [name]) };
  }
  return undefined;
}

/** Resolves to the residual stream of a pass. */
export type LowerLayers = (pass: Inputs) => Promise<Float32Array>;

export async function loadLowerLayers(
  { name, width, lower }: Cut,
  { runModel, frozen, threads }: ProgramInit,
  integers: IntegerWeights,
): Promise<LowerLayers> {
  const run = await loadPackedSession(lower, { runModel, frozen, threads }, integers);
  const unreadParameters = new Float32Array(runModel.layout.length);
  return async (inputs) => {
    const tokens = inputs.tokens?.data.length ?? 0;
    const values = new Float32Array(tokens * width);
    await run(unreadParameters, inputs, { [name]: createTensor('float32', values, [tokens, width]) });
    return values;
  };
}
