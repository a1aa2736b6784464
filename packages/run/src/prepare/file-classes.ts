/** The class names of a run around an ONNX file. */
import { classesSchema, classNamesKey } from '@murmuration/base';
import type { Model } from '@murmuration/graph';
import { answerOf } from '@murmuration/system';
import { RunError } from '../errors.ts';

const badClasses = (problem: string): RunError =>
  new RunError(`classes: ${problem}`, { code: 'bad-option', option: 'classes' });

/** Metadata that another program has damaged names nothing. */
const exportedNames = ({ metadata }: Model): string[] | undefined =>
  answerOf(() => classesSchema.parse(JSON.parse(metadata[classNamesKey] ?? '')));

/**
 * The given names, or else those that an export has left in the file. `count` is absent unless the model is a classifier
 * of images or arrays. Throws `RunError` `bad-option` for given names that do not fit.
 */
export function classNamesFor(
  file: Model,
  count: number | undefined,
  given: readonly string[] | undefined,
): string[] | undefined {
  if (!given) {
    const names = exportedNames(file);
    return names?.length === count ? names : undefined;
  }
  if (count === undefined)
    throw badClasses(
      'only a classifier of images or arrays has classes. Pass --loss cross-entropy, or omit --classes.',
    );
  if (given.length !== count)
    throw badClasses(
      `there are ${given.length} names, but the model's output has ${count} classes. List one name for each, in the ` +
        `order of the output, or export the model with a head for ${given.length} classes.`,
    );
  return [...given];
}
