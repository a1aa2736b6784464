import { hasGivenWeights, type RunConfig, tokenizerFileOf } from '@murmuration/base';
import { readModel } from '@murmuration/graph';
import { constantWeightsIn, originIn } from '@murmuration/models';
import type { Store } from '@murmuration/store';

/** Which model a run trains. */
export interface TrainedModel {
  /** Of a pretrained model, such as `SmolLM2-135M-Instruct`. */
  readonly name?: string;
  /** Of the whole model; LoRA adapters merge into it and add none. */
  readonly parameters: number;
  readonly trainedParameters: number;
  /** Whether the run began with given weights. */
  readonly isPretrained: boolean;
  /** Whether it has a chat template. */
  readonly isChat: boolean;
}

/** What `murmur init` calls a run that nobody has named. */
const unnamedRun = 'common model';

/** By the run's settings alone: `murmur train` names a run after its model. */
function modelOfSettings(run: RunConfig): TrainedModel {
  const { name, initial, data } = run;
  const { frozen } = run.model;
  const isDrawn = initial.seed !== undefined;
  const isPretrained = hasGivenWeights(run);
  return {
    ...(isPretrained && name !== unnamedRun && !run.partOf && { name }),
    // What is drawn from a seed beside frozen weights is adapters.
    parameters: frozen && isDrawn ? frozen.values : (frozen?.values ?? 0) + initial.parameters,
    trainedParameters: initial.parameters,
    isPretrained,
    isChat: tokenizerFileOf(data)?.chat !== undefined,
  };
}

/** With the name and the small weights that the graph has, if it is in the folder. */
export async function modelOf(run: RunConfig, store: Pick<Store, 'getBlob'>): Promise<TrainedModel> {
  const model = modelOfSettings(run);
  if (!model.isPretrained) return model;
  try {
    const bytes = await store.getBlob(run.model.graph);
    if (!bytes) return model;
    const graph = readModel(bytes);
    const origin = originIn(graph);
    const name: unknown = origin?.repository?.replace(/.*\//, '') ?? model.name ?? origin?.name;
    const parameters = model.parameters + constantWeightsIn(graph);
    return { ...model, ...(typeof name === 'string' && { name }), parameters };
  } catch {
    // The peer reports a graph that it cannot read; the run can be shown without it.
    return model;
  }
}
