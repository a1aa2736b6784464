import type { AggregationRuleName } from '@murmuration/base';
import type { Aggregator } from './aggregator.ts';
import { hear } from './hear.ts';
import { innerProducts } from './inner-products.ts';
import { mean } from './mean.ts';

/** The mean of what `hear` leaves. */
const meanOfHeard: Aggregator = (inputs, settings, scratch) =>
  mean(
    hear(inputs, settings, () => innerProducts(inputs.map(({ delta }) => delta))),
    settings,
    scratch,
  );

/** The rules that a run may choose, by their names in its settings (`aggregationRules` of `@murmuration/base`). */
export const rules: Readonly<Record<AggregationRuleName, Aggregator>> = {
  mean: meanOfHeard,
  'clipped-mean': meanOfHeard,
  'centered-clip': meanOfHeard,
  'geometric-median': meanOfHeard,
  krum: meanOfHeard,
  'multi-krum': meanOfHeard,
};
