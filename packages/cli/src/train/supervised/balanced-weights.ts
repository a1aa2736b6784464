import { namesInWords } from '@murmuration/base';
import { countClasses, type RunModel } from '@murmuration/run';
import { type NamedWeights, weightedClassesOf, weightsRefusal } from '../../commands/class-weights.ts';
import { settledDataPaths } from '../../commands/data-paths.ts';
import { dataSettingsIn } from '../../commands/options.ts';
import { exampleTableOf, whyExampleIsPrivate, whyPrivate } from '../../commands/private-data.ts';
import type { TrainOptions } from '../terms/train-options.ts';

/** All peers see the weights, so they do not give the exact counts away. */
const significantDigits = 2;

const remedy =
  'Give weights by class, such as sick=9, or pass an example table that all peers may know as --schema.';

/** The founder's data unless they are private, or else an example table. */
async function countedPaths(options: TrainOptions): Promise<readonly string[]> {
  const { data } = options;
  const ofData = data && (await whyPrivate(options));
  if (data && !ofData) return settledDataPaths(data);
  const example = await exampleTableOf(options);
  const reason = example === undefined ? ofData : await whyExampleIsPrivate([example], options);
  if (example !== undefined && !reason) return [example];
  throw weightsRefusal(
    reason
      ? `balanced would show all peers the class frequencies of private data, without noise: ${reason}. ${remedy}`
      : `balanced needs data to count, and there is no --data. ${remedy}`,
  );
}

/** scikit-learn's `balanced`: samples ÷ (classes × samples of the class). Throws `CliError` `bad-option`. */
export async function balancedWeights(model: RunModel, options: TrainOptions): Promise<NamedWeights> {
  const classes = await weightedClassesOf(model);
  const paths = await countedPaths(options);
  const counts = await countClasses(model, paths, dataSettingsIn(options));
  const absent = classes.filter((_, index) => counts[index] === 0);
  if (absent.length > 0)
    throw weightsRefusal(
      `balanced needs every class, but ${paths.join(', ')} has no sample of ${namesInWords(absent)}. ` +
        'Give weights by class, such as sick=9.',
    );
  const mean = counts.reduce((sum, count) => sum + count) / counts.length;
  return classes.map((name, index) => [
    name,
    Number((mean / (counts[index] as number)).toPrecision(significantDigits)),
  ]);
}
