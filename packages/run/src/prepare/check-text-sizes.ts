import { fixDimensions, inferShapes, intOf, type Model, OnnxError, simplifyModel } from '@murmuration/graph';
import { RunError } from '../errors.ts';

/** Samples of a step, and tokens of each. */
export interface TextSizes {
  readonly batch: number;
  readonly context: number;
}

const badSize = (option: keyof TextSizes, expected: string, got: string | number): RunError =>
  new RunError(`${option}: must be ${expected}, got ${got}`, { code: 'bad-option', option });

/** Rows of the smallest table that fixed indices reach beyond, as those of positions do; absent if there is none. */
function exceededRows(model: Model): number | undefined {
  const simple = simplifyModel(model);
  const { nodes, initializers } = simple.graph;
  const shapes = inferShapes(simple);
  const constants = new Map(initializers.map(({ name, data }) => [name, data]));
  const exceeded = nodes.flatMap((node) => {
    const [table = '', indices = ''] = node.inputs;
    const rows = shapes.get(table)?.shape?.at(intOf(node, 'axis', 0));
    const places = node.operator === 'Gather' ? constants.get(indices) : undefined;
    return typeof rows === 'number' && places?.some((place) => Number(place) >= rows) ? [rows] : [];
  });
  return exceeded.length > 0 ? Math.min(...exceeded) : undefined;
}

/**
 * Throws `RunError` `bad-option` for tokens that a step of a model does not take: a file may have fixed its sizes, or
 * know the position of so many tokens only.
 */
export function checkTextSizes(model: Model, { batch, context }: TextSizes): void {
  const [rows, columns] = model.graph.inputs.find(({ name }) => name === 'tokens')?.shape ?? [];
  if (typeof rows === 'number' && rows !== batch)
    throw badSize('batch', `${rows} (fixed by the model's "tokens" input)`, batch);
  if (typeof columns === 'number' && columns !== context)
    throw badSize('context', `${columns} (fixed by the model's "tokens" input)`, context);
  const fixed = fixDimensions(model, { batch, context });
  try {
    inferShapes(fixed);
  } catch (error) {
    if (!(error instanceof OnnxError)) throw error;
    throw badSize('context', 'a length that the model accepts', `${context}: ${error.message}`);
  }
  const known = exceededRows(fixed);
  if (known !== undefined && known < context)
    throw badSize('context', `at most ${known} (the model's maximum sequence length)`, context);
}
