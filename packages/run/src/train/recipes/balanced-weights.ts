import { dataSettingsOf, namesInWords } from '@murmuration/base';
import type { RunModel } from '@murmuration/peer';
import { weightedClassesOf, weightsRefusal } from '../../create/class-weights.ts';
import { settledDataPaths } from '../../create/data-paths.ts';
import { exampleTableOf, whyExampleIsPrivate, whyPrivate } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import type { NamedWeights } from '../../create/settings.ts';
import { countClasses } from '../../prepare/count-classes.ts';

/** All peers see the weights, so they do not give the exact counts away. */
const significantDigits = 2;

const remedy =
  'Give weights by class, such as sick=9, or pass an example table that all peers may know as --schema.';

/** The founder's data unless they are private, or else an example table. */
async function countedPaths(request: Request): Promise<readonly string[]> {
  const { data } = request;
  const ofData = data && (await whyPrivate(request));
  if (data && !ofData) return settledDataPaths(data);
  const example = await exampleTableOf(request);
  const reason = example === undefined ? ofData : await whyExampleIsPrivate([example], request);
  if (example !== undefined && !reason) return [example];
  throw weightsRefusal(
    reason
      ? `balanced would show all peers the class frequencies of private data, without noise: ${reason}. ${remedy}`
      : `balanced needs data to count, and there is no --data. ${remedy}`,
  );
}

/** scikit-learn's `balanced`: samples ÷ (classes × samples of the class). Throws `RunError` `bad-option`. */
export async function balancedWeights(model: RunModel, request: Request): Promise<NamedWeights> {
  const classes = await weightedClassesOf(model);
  const paths = await countedPaths(request);
  const counts = await countClasses(model, paths, dataSettingsOf(request));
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
