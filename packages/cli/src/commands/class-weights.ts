/** `--class-weights`: from the text of the option to a weighted loss, for every kind of classifier. */
import { classIndexer, classNamesOf, namesInWords, samplesSchema } from '@murmuration/base';
import type { RunModel } from '@murmuration/run';
import { InvalidArgumentError } from 'commander';
import { CliError } from '../errors.ts';

/** Weights by class name; other classes have weight 1. */
export type NamedWeights = readonly (readonly [name: string, weight: number])[];

/** Beyond these, the smaller class of two has no effect on a float32 gradient. */
const [weightMin, weightMax] = [1e-6, 1e6];

export const weightsRefusal = (problem: string): CliError =>
  new CliError(`Cannot use --class-weights: ${problem}`, { code: 'bad-option' });

export function parseClassWeights(text: string): NamedWeights | 'balanced' {
  if (text.trim().toLowerCase() === 'balanced') return 'balanced';
  return text.split(',').map((part) => {
    const [, name, number] = /^(.+)=([^=]+)$/su.exec(part.trim()) ?? [];
    const weight = Number(number);
    if (name !== undefined && weight >= weightMin && weight <= weightMax) return [name, weight];
    throw new InvalidArgumentError(
      `Expected balanced, or CLASS=WEIGHT,… with weights from ${weightMin} to ${weightMax}, such as sick=9.`,
    );
  });
}

/** The names of a classifier's classes, or their indices if the run has none. Throws `CliError` for other models. */
export async function weightedClassesOf({ graph, data }: RunModel): Promise<readonly string[]> {
  const { classesOf } = await import('@murmuration/autodiff');
  const count = data.kind === 'text' ? undefined : classesOf(graph)?.count;
  if (count === undefined)
    throw weightsRefusal(
      'the run does not train a classifier with --loss cross-entropy on a table, images or arrays. Remove the option.',
    );
  return classNamesOf(samplesSchema.parse(data)) ?? Array.from({ length: count }, (_, index) => `${index}`);
}

/** Throws `CliError` `bad-option`. */
export async function withNamedWeights(model: RunModel, named: NamedWeights | 'balanced'): Promise<RunModel> {
  const { withClassWeights } = await import('@murmuration/autodiff');
  const classes = await weightedClassesOf(model);
  if (named === 'balanced')
    throw weightsRefusal(
      'balanced needs data to count, and `murmur init` reads none. Give weights by class, such as sick=9, or use `murmur train`.',
    );
  const indexOf = classIndexer(classes);
  const weights = new Map<number, number>();
  for (const [name, weight] of named) {
    const index = indexOf(name);
    if (index === undefined)
      throw weightsRefusal(
        `the run has no class ${namesInWords([name])}. Use one of ${namesInWords(classes)}.`,
      );
    if (weights.has(index)) throw weightsRefusal(`${namesInWords([name])} has two weights. Give one.`);
    weights.set(index, weight);
  }
  return {
    ...model,
    graph: withClassWeights(
      model.graph,
      classes.map((_, index) => weights.get(index) ?? 1),
    ),
  };
}
