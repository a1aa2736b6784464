import { createLayout, type RunConfig, type StatisticsLayer } from '@murmuration/base';
import { type Model, parametersOf } from '@murmuration/graph';

/**
 * Where the running statistics of a training model lie in θ, by layer. `undefined` if it has none, or if they are not
 * disjoint pairs of a mean and a variance: those cannot be shared.
 */
export function statisticsLayersOf(model: Model): StatisticsLayer[] | undefined {
  const declarations = parametersOf(model);
  const slots = createLayout(declarations).slots.filter((_, index) => declarations[index]?.update);
  const unpaired = new Map(slots.map((slot) => [slot.name, slot]));
  const layers: StatisticsLayer[] = [];
  for (const { operator, inputs } of model.graph.nodes) {
    if (operator !== 'BatchNormalization') continue;
    const [mean, variance] = inputs.slice(3, 5).map((name) => unpaired.get(name));
    if (!mean || !variance || mean === variance || mean.length !== variance.length) continue;
    layers.push({ mean: mean.offset, variance: variance.offset, channels: mean.length });
    unpaired.delete(mean.name);
    unpaired.delete(variance.name);
  }
  return layers.length > 0 && unpaired.size === 0 ? layers : undefined;
}

/** Whether θ has the run's running statistics, if its model has any: shared, or frozen because the run requires privacy. */
export const certifiesStatistics = ({
  delta,
  privacy,
  probe,
}: Pick<RunConfig, 'delta' | 'privacy' | 'probe'>): boolean =>
  Boolean(delta.statistics || privacy?.asked || probe);
