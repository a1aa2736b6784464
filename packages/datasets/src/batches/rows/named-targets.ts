/** Arrays in a run that names its classes: the integers of `targets.npy` become the indices of those classes. */
import { EngineError, namesInWords } from '@murmuration/base';
import type { ValueInfo } from '@murmuration/graph';
import { withEngineErrors } from '../../errors.ts';
import { readClassNames } from '../../images/class-numbers.ts';
import { createLabelMatcher } from '../../images/named-classes.ts';
import type { NamedClasses } from '../../images/pictures.ts';
import { ruleOf, type ValueRules } from '../value-rules.ts';
import { openArrays } from './array-files.ts';
import type { Column } from './column.ts';

interface NamedArraysInit {
  readonly inputs: readonly ValueInfo[];
  readonly rules: ValueRules;
  readonly named: NamedClasses;
  /** The target that does not count, if the model has one. */
  readonly ignored: number | undefined;
}

/** A label map of a segmentation has few labels and millions of values. */
const cachedLabelsMax = 65_536;

function createIndexer(
  folder: string,
  { named, ignored }: NamedArraysInit,
): (label: number) => number | undefined {
  const match = createLabelMatcher(named, { listed: readClassNames([folder]), isNumeric: true });
  const known = new Map<number, number>(ignored === undefined ? [] : [[ignored, ignored]]);
  return (label) => {
    const index = known.get(label) ?? match(String(label)).index;
    if (index !== undefined && known.size < cachedLabelsMax) known.set(label, index);
    return index;
  };
}

/** As `openArrays`. The scan before training throws `EngineError` `bad-data-path` for a label without a class. */
export function openNamedArrays(folder: string, init: NamedArraysInit): readonly Column[] {
  const { inputs, rules, named } = init;
  const [targets] = [...rules].find(([, rule]) => rule.classes !== undefined) ?? [];
  if (targets === undefined) return openArrays(folder, inputs, rules);
  const indexOf = withEngineErrors(() => createIndexer(folder, init));
  const rule = ruleOf(
    `a label for one of the run's classes (${namesInWords(named.names)}; see --map-class)`,
    (label) => indexOf(label) !== undefined,
  );
  return openArrays(folder, inputs, new Map([...rules, [targets, rule]])).map((file): Column => {
    if (file.input !== targets) return file;
    const length = file.sample.reduce((product, size) => product * size, 1);
    return {
      ...file,
      async read(row, values, at) {
        await file.read(row, values, at);
        for (let i = at; i < at + length; i++) values[i] = BigInt(indexOf(Number(values[i])) as number);
      },
      scan() {
        const [unknown] = file.scan(0);
        if (!unknown) return [];
        throw new EngineError(
          `Cannot use ${unknown.problem}. Fix the labels, or map each to a class with --map-class LABEL=CLASS.`,
          { code: 'bad-data-path', path: folder },
        );
      },
    };
  });
}
