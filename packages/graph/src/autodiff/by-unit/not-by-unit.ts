import { FactError } from '@murmuration/base';
import { describeNode } from '../../onnx/describe-node.ts';
import type { Node } from '../../onnx/model.ts';
import { AutodiffError } from '../errors.ts';

/** The error of a node that one graph cannot compute for many units and keep them apart. */
export const notByUnit = (node: Node, what: string): AutodiffError =>
  new AutodiffError(`${describeNode(node)}: ${what}`, {
    code: 'not-by-unit',
    operator: node.operator,
    node: node.name,
  });

/** What is wrong with a request, whether it is done unit by unit or not. */
const lasting: ReadonlySet<string> = new Set(['not-by-unit', 'no-path', 'bad-request']);

/** Makes something that only units together need: where that fails, one at a time may do. */
export function forUnits<Made>(make: () => Made): Made {
  try {
    return make();
  } catch (error) {
    if (!(error instanceof FactError) || lasting.has(error.code)) throw error;
    throw new AutodiffError(error.message, { code: 'not-by-unit', facts: error.facts }, { cause: error });
  }
}
