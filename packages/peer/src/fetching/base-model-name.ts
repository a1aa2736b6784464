import { fineTunesText, hasGivenWeights, type RunConfig } from '@murmuration/base';
import { readModel } from '@murmuration/graph';
import { modelTypeOf, originIn } from '@murmuration/models';
import { modelNameLengthMax } from '../defaults.ts';

/** The pretrained model that a run began with. The graph is the founder's, so its metadata may be anything. */
export function baseModelOf(run: RunConfig, graph: Uint8Array | undefined): string | undefined {
  if (!graph || !(hasGivenWeights(run) || fineTunesText(run))) return undefined;
  try {
    const model = readModel(graph);
    const { repository, name } = originIn(model) ?? {};
    const type = modelTypeOf(model);
    return (repository ?? name ?? (type && `unnamed (${type})`))?.toString().slice(0, modelNameLengthMax);
  } catch {
    return undefined;
  }
}
