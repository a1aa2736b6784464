import {
  classNamesOf,
  createLayout,
  type DataSettings,
  isMultiLabel,
  samplesSchema,
} from '@murmuration/base';
import { classesOf, frozenOf, parametersOf } from '@murmuration/graph';
import type { RunModel } from '@murmuration/peer';
import { byteTokenizer } from '@murmuration/tokenizer';

/** Samples that are read at once. */
const batch = 64;

/** Counts the targets of each class in data for a classifier, by class index. Throws as reading the data does. */
export async function countClasses(
  { graph: model, data }: Pick<RunModel, 'graph' | 'data'>,
  paths: readonly string[],
  settings: DataSettings,
): Promise<readonly number[]> {
  const { readerOf, valueRulesOf } = await import('@murmuration/datasets');
  const [layout, frozen] = [createLayout(parametersOf(model)), createLayout(frozenOf(model))];
  const weights = new Set([...layout.slots, ...frozen.slots].map(({ name }) => name));
  const parsed = samplesSchema.parse(data);
  // Of a table only the label is read.
  const samples = parsed.kind === 'table' ? { ...parsed, columns: [] } : parsed;
  const inputs = model.graph.inputs.filter(({ name }) =>
    samples.kind === 'table' ? name === 'targets' : !weights.has(name),
  );
  const labels = isMultiLabel(parsed) ? classNamesOf(parsed)?.length : undefined;
  const { count = labels ?? 0, ignore } = classesOf(model) ?? {};
  const source = await readerOf(samples).read(
    {
      ...settings,
      paths: [],
      splitSeed: '',
      batch,
      inputs,
      rules: valueRulesOf({ model, inputs, layout, frozen }),
      tokenizer: byteTokenizer,
      // Nothing is stored for data that are only evaluated.
      directory: '',
      ignored: ignore,
    },
    samples,
  );
  const counts = Array.from({ length: count }, () => 0);
  for await (const { inputs } of await source.batches({
    data: paths,
    part: 'all',
    batch,
    bytesMax: undefined,
  }))
    for (const [at, target] of Array.from(inputs.targets?.data ?? [], Number).entries()) {
      const index = labels ? at % labels : target;
      if (labels ? target > 0 : target !== ignore) counts[index] = (counts[index] as number) + 1;
    }
  return counts;
}
