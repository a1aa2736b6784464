import { dataSettingsOf, isMultiLabel } from '@murmuration/base';
import { classesOf, readModel, withOnlyClasses, writeModel } from '@murmuration/graph';
import type { LonePeer } from '../monitor/baseline/lone-engine.ts';
import { countClasses } from '../prepare/count-classes.ts';

/** A graph that leaves the classes of other sites alone. Nothing unless a classifier's data lack a class. */
export async function graphForOwnClasses({ store, run, config }: LonePeer): Promise<Uint8Array | undefined> {
  const { data } = run;
  const bytes = (data.kind === 'table' || data.kind === 'arrays') && (await store.getBlob(run.model.graph));
  const graph = bytes && readModel(bytes);
  if (!graph || !(classesOf(graph) || isMultiLabel(data))) return undefined;
  const counts = await countClasses({ graph, data }, config.data, dataSettingsOf(config));
  const isPresent = counts.map((count) => count > 0);
  return isPresent.includes(false) ? writeModel(withOnlyClasses(graph, isPresent)) : undefined;
}
