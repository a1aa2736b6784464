import { int, intOf, ints, textOf } from '../../onnx/model.ts';
import { castTo } from '../../onnx/tensor-data.ts';
import type { Lowering, LoweringContext, Lowerings } from './lowering.ts';

/** The axis of the classes in scores. */
const classAxis = 1;

interface Labels {
  /** The label of each row; class 0 where it is to be ignored. */
  readonly safe: string;
  /** What each row weighs; absent when all weigh the same. */
  readonly weights: string | undefined;
}

function labelsOf({ op, backward, node, input, shapeOf }: LoweringContext): Labels {
  const { graph } = backward;
  const labels = shapeOf(input(1)).length === 1 ? input(1) : op('Reshape', [input(1), graph.int64s([-1])]);
  const weigh = (safe: string): string | undefined =>
    input(2) === '' ? undefined : op('Gather', [input(2), safe]);
  if (!node.attributes.ignore_index) return { safe: labels, weights: weigh(labels) };
  const like = (value: number): string =>
    backward.typeOf(labels) === 'int32'
      ? op('Cast', [graph.int64(value)], castTo('int32'))
      : graph.int64(value);
  const ignored = op('Equal', [labels, like(intOf(node, 'ignore_index', 0))]);
  const safe = op('Where', [ignored, like(0), labels]);
  const counts = backward.castLike(op('Not', [ignored]), input(0));
  const weights = weigh(safe);
  return { safe, weights: weights === undefined ? counts : op('Mul', [weights, counts]) };
}

/** Scores of each position as rows over the classes. */
function rowsOf({ op, backward, input, shapeOf }: LoweringContext): string {
  const axes = [...shapeOf(input(0)).keys()];
  if (axes.length === 2) return input(0);
  const perm = ints([...axes.toSpliced(classAxis, 1), classAxis]);
  const classes = shapeOf(input(0))[classAxis];
  const shape =
    typeof classes === 'number'
      ? backward.graph.int64s([-1, classes])
      : op('Concat', [backward.graph.int64s([-1]), backward.sizeValue(input(0), classAxis)], {
          axis: int(0),
        });
  return op('Reshape', [op('Transpose', [input(0)], { perm }), shape]);
}

/** Rows over the classes in the shape of the scores. */
function asScores({ op, backward, input, shapeOf }: LoweringContext, rows: string): string {
  const axes = [...shapeOf(input(0)).keys()];
  if (axes.length === 2) return rows;
  const order = [...axes.toSpliced(classAxis, 1), classAxis];
  const spread = op('Reshape', [rows, backward.sizesValue(input(0), order)]);
  return op('Transpose', [spread], { perm: ints(axes.map((axis) => order.indexOf(axis))) });
}

/** The mean, sum or list of −weight·logarithm at each row's label. */
function likelihood(context: LoweringContext, logarithms: string): string {
  const { op, backward, node, input, shapeOf } = context;
  const { safe, weights } = labelsOf(context);
  const axes = backward.graph.int64s([classAxis]);
  const column = op('Unsqueeze', [safe, axes]);
  const chosen = op('Squeeze', [op('GatherElements', [logarithms, column], { axis: int(classAxis) }), axes]);
  const weighted = op('Neg', [weights === undefined ? chosen : op('Mul', [chosen, weights])]);
  const whole = { keepdims: int(0) };
  const reduction = textOf(node, 'reduction', 'mean');
  if (reduction === 'none')
    return shapeOf(input(1)).length === 1 ? weighted : backward.reshapeLike(weighted, input(1));
  if (reduction === 'mean' && weights === undefined) return op('ReduceMean', [weighted], whole);
  const sum = op('ReduceSum', [weighted], whole);
  return reduction === 'sum' || weights === undefined
    ? sum
    : op('Div', [sum, op('ReduceSum', [weights], whole)]);
}

const crossEntropy: Lowering = (context) => {
  const logarithms = context.op('LogSoftmax', [rowsOf(context)], { axis: int(-1) });
  const loss = likelihood(context, logarithms);
  return context.has(1) ? [loss, asScores(context, logarithms)] : [loss];
};

/**
 * Losses by classes as a choice from rows of log-probabilities. onnxruntime takes the operators apart too, but into a
 * softmax over an axis that is not the last.
 */
export const lossLowerings: Lowerings = {
  SoftmaxCrossEntropyLoss: crossEntropy,
  NegativeLogLikelihoodLoss: (context) => [likelihood(context, rowsOf(context))],
};
