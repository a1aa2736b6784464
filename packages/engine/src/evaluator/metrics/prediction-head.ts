/** A run's settings do not name its loss, and a file may bring its own, so the loss is recognized in the graph. */
import { classesOf, type Model, type Node, neededFor, type ValueInfo } from '@murmuration/graph';

/** What a model's loss compares. */
export interface PredictionHead {
  readonly loss: 'cross-entropy' | 'bce' | 'mse';
  /** The value with the logits or predicted numbers. */
  readonly predictions: string;
  /** The input with the labels. */
  readonly targets: string;
  /** The target that does not count, beside those that are no class. */
  readonly ignore?: number | undefined;
}

/** Operators that pass the targets on, each with the input that has them. */
const passing: Readonly<Record<string, number>> = {
  Cast: 0,
  Identity: 0,
  Reshape: 0,
  Squeeze: 0,
  Unsqueeze: 0,
  Where: 1,
};

/** One label per sample, or for a regression one row of numbers: no label per token or pixel. */
function hasSampleTargets({ loss }: PredictionHead, { shape }: ValueInfo): boolean {
  if (!shape || shape.length > 2) return false;
  return loss === 'mse' || shape.length === 1 || shape[1] === 1;
}

/** The head of a classifier or a regression; `undefined` for any other loss, and for a sum of several. */
export function predictionHeadOf(
  model: Model,
  inputs: readonly ValueInfo[],
  isMultiLabel = false,
): PredictionHead | undefined {
  const { nodes } = neededFor(model.graph.nodes, ['loss']);
  const producers = new Map(nodes.flatMap((node) => node.outputs.map((name) => [name, node] as const)));

  function inputBehind(value = ''): ValueInfo | undefined {
    const node = producers.get(value);
    if (!node) return inputs.find(({ name }) => name === value);
    const index = passing[node.operator];
    return index === undefined ? undefined : inputBehind(node.inputs[index]);
  }

  function logitsBehind(value: string): string | undefined {
    const node = producers.get(value);
    // Class weights multiply the log-probabilities.
    if (node?.operator === 'Mul') return logitsBehind(node.inputs[0] as string);
    return node?.operator === 'LogSoftmax' ? node.inputs[0] : undefined;
  }

  const isRead = (value: string | undefined, by: (node: Node) => boolean): boolean =>
    nodes.some((node) => node.inputs[0] === value && by(node));

  const isSquare = ({ operator, inputs: [left, right] }: Node): boolean =>
    operator === 'Mul' && left === right;

  function headAt({ operator, inputs: [first = '', second], outputs, attributes }: Node): PredictionHead[] {
    const targets = inputBehind(second)?.name;
    if (targets === undefined) return [];
    const head = (loss: PredictionHead['loss'], predictions: string | undefined): PredictionHead[] => {
      const ignore = attributes.ignore_index
        ? Number(attributes.ignore_index.value)
        : classesOf(model)?.ignore;
      return predictions === undefined ? [] : [{ loss, predictions, targets, ignore }];
    };
    switch (operator) {
      case 'SoftmaxCrossEntropyLoss':
        return head('cross-entropy', first);
      case 'GatherElements':
      case 'NegativeLogLikelihoodLoss':
        return head('cross-entropy', logitsBehind(first));
      case 'Mul':
        return isRead(first, (node) => node.operator === 'Softplus') ? head('bce', first) : [];
      case 'Sub':
        return isRead(outputs[0], isSquare) ? head('mse', first) : [];
      default:
        return [];
    }
  }

  const [head, ...others] = nodes.flatMap(headAt);
  const targets = inputBehind(head?.targets);
  return head && targets && others.length === 0 && (isMultiLabel || hasSampleTargets(head, targets))
    ? head
    : undefined;
}
