/** Losses that a run names, put onto the output of a forward graph that has none. */

import { createGraphBuilder, type GraphBuilder } from '../../onnx/graph-builder.ts';
import { inferShapes, type KnownValue } from '../../onnx/infer-shapes.ts';
import { type Dimension, int, ints, type Model } from '../../onnx/model.ts';
import { castTo } from '../../onnx/tensor-data.ts';
import { badRequest } from '../errors.ts';
import { classesKey, type TargetClasses } from './classes.ts';

/** What is minimised. */
export type LossSettings =
  /** The graph computes it: a float output with one element (the only such output, unless named). */
  | { readonly kind: 'output'; readonly output?: string }
  /**
   * Mean negative log-likelihood of classes, nats. The graph's output holds logits; input `targets` (int64) has its
   * shape without the class axis. Targets equal to `ignoreIndex` do not count.
   */
  | ({
      readonly kind: 'cross-entropy';
      /** Axis of the classes; the last one unless said otherwise. */
      readonly axis?: number;
      /** Share of the target's probability that is spread over all classes, 0 to below 1 (Szegedy et al. 2016). */
      readonly labelSmoothing?: number;
      readonly ignoreIndex?: number;
    } & OnOutput)
  /** Mean squared difference to the float input `targets` of the output's shape. */
  | ({ readonly kind: 'mse' } & OnOutput)
  /** Mean binary cross-entropy of logits, nats; `targets` (float, 0 to 1) has the output's shape. */
  | ({ readonly kind: 'bce' } & OnOutput);

interface OnOutput {
  /** The graph's output; the first one unless named. */
  readonly output?: string;
  /** A float input `mask` of the targets' shape weighs each element; the mean is over Σ mask, or 1 if that is less. */
  readonly mask?: boolean;
}

/** The graph under construction, and the output that the loss is put onto. */
interface LossContext {
  readonly graph: GraphBuilder;
  readonly output: string;
  readonly shape: readonly Dimension[];
}

type NamedLoss = Exclude<LossSettings, { readonly kind: 'output' }>;

/** Mean of all values, or Σ weight·value / max(Σ weight, 1). */
function weightedMean(graph: GraphBuilder, values: string, weights: string | undefined): string {
  if (weights === undefined) return graph.node('ReduceMean', [values], { keepdims: int(0) });
  const total = graph.node('ReduceSum', [graph.node('Mul', [values, weights])], { keepdims: int(0) });
  const count = graph.node('ReduceSum', [weights], { keepdims: int(0) });
  return graph.node('Div', [total, graph.node('Max', [count, graph.float32(1)])]);
}

/** The input `mask` as weights of the given shape. */
const maskInput = (
  { graph }: LossContext,
  loss: OnOutput,
  shape: readonly Dimension[],
): string | undefined => (loss.mask ? graph.input('mask', 'float32', shape) : undefined);

function crossEntropy(context: LossContext, loss: NamedLoss & { readonly kind: 'cross-entropy' }): string {
  const { graph, output, shape } = context;
  const rank = shape.length;
  const axis = loss.axis === undefined ? rank - 1 : loss.axis < 0 ? loss.axis + rank : loss.axis;
  const classes = shape[axis];
  const smoothing = loss.labelSmoothing ?? 0;
  if (rank < 2 || !(axis >= 1 && axis < rank) || typeof classes !== 'number')
    throw badRequest(
      `Cannot attach cross-entropy: output ${output} of shape [${shape}] has no fixed number of classes on ` +
        `axis ${axis}. Choose another axis or output.`,
      { output, shape },
    );
  if (!(smoothing >= 0 && smoothing < 1))
    throw badRequest(
      `The label smoothing of cross-entropy must be at least 0 and below 1, got ${smoothing}.`,
      {
        smoothing,
      },
    );
  if (loss.ignoreIndex !== undefined && !Number.isSafeInteger(loss.ignoreIndex))
    throw badRequest(`The ignore index of cross-entropy must be an integer, got ${loss.ignoreIndex}.`, {
      ignoreIndex: loss.ignoreIndex,
    });
  const others = shape.toSpliced(axis, 1);
  const targets = graph.input('targets', 'int64', others);
  const permutation = [...shape.keys()].filter((each) => each !== axis);
  const last =
    axis === rank - 1 ? output : graph.node('Transpose', [output], { perm: ints([...permutation, axis]) });
  const rows = rank === 2 ? last : graph.node('Reshape', [last, graph.int64s([-1, classes])]);
  const flat = rank === 2 ? targets : graph.node('Reshape', [targets, graph.int64s([-1])]);
  const flatMask = (mask: string): string =>
    rank === 2 ? mask : graph.node('Reshape', [mask, graph.int64s([-1])]);
  const mask = maskInput(context, loss, others);
  let weights = mask === undefined ? undefined : flatMask(mask);
  let chosen = flat;
  if (loss.ignoreIndex !== undefined) {
    const counts = graph.node('Not', [graph.node('Equal', [flat, graph.int64(loss.ignoreIndex)])]);
    chosen = graph.node('Where', [counts, flat, graph.int64(0)]);
    const asFloat = graph.node('Cast', [counts], castTo('float32'));
    weights = weights === undefined ? asFloat : graph.node('Mul', [weights, asFloat]);
  }
  const logProbabilities = graph.node('LogSoftmax', [rows], { axis: int(-1) });
  const column = graph.node('Unsqueeze', [chosen, graph.int64s([1])]);
  const picked = graph.node('Squeeze', [
    graph.node('GatherElements', [logProbabilities, column], { axis: int(1) }),
    graph.int64s([1]),
  ]);
  if (smoothing === 0) return graph.node('Neg', [weightedMean(graph, picked, weights)]);
  const mean = graph.node('ReduceMean', [logProbabilities, graph.int64s([1])], { keepdims: int(0) });
  const mixed = graph.node('Add', [
    graph.node('Mul', [picked, graph.float32(1 - smoothing)]),
    graph.node('Mul', [mean, graph.float32(smoothing)]),
  ]);
  return graph.node('Neg', [weightedMean(graph, mixed, weights)]);
}

function squaredErrors({ graph, output }: LossContext, targets: string): string {
  const difference = graph.node('Sub', [output, targets]);
  return graph.node('Mul', [difference, difference]);
}

/** −t·log σ(x) − (1 − t)·log(1 − σ(x)) = softplus(x) − t·x. */
function binaryCrossEntropies({ graph, output }: LossContext, targets: string): string {
  const product = graph.node('Mul', [output, targets]);
  return graph.node('Sub', [graph.node('Softplus', [output]), product]);
}

function build(context: LossContext, loss: NamedLoss): string {
  if (loss.kind === 'cross-entropy') return crossEntropy(context, loss);
  const { graph, shape } = context;
  const targets = graph.input('targets', 'float32', shape);
  const values =
    loss.kind === 'mse' ? squaredErrors(context, targets) : binaryCrossEntropies(context, targets);
  return weightedMean(graph, values, maskInput(context, loss, shape));
}

const targetClasses = (
  { axis = -1, ignoreIndex }: NamedLoss & { readonly kind: 'cross-entropy' },
  shape: readonly Dimension[],
): TargetClasses => ({
  count: Number(shape.at(axis)),
  ...(ignoreIndex !== undefined && { ignore: ignoreIndex }),
});

const countsOne = (shape: readonly Dimension[] | undefined): boolean =>
  shape?.every((dimension) => dimension === 1) ?? false;

function ownLoss(model: Model, known: ReadonlyMap<string, KnownValue>, wanted: string | undefined): string {
  const candidates = model.graph.outputs.filter(
    ({ name, type }) => type === 'float32' && countsOne(known.get(name)?.shape),
  );
  const found =
    wanted === undefined
      ? candidates.length === 1
        ? candidates[0]
        : undefined
      : candidates.find(({ name }) => name === wanted);
  if (found) return found.name;
  const outputs = model.graph.outputs.map(({ name }) => `${name} [${known.get(name)?.shape ?? 'any shape'}]`);
  throw badRequest(
    `Cannot find the loss: ${wanted === undefined ? 'exactly one output' : `the output ${wanted}`} must be a ` +
      `float32 scalar, but the outputs are ${outputs.join(', ')}. ` +
      'Specify a loss to attach, such as cross-entropy.',
    { outputs },
  );
}

/** Where the loss is after `attachLoss`, and which output it was put onto. */
export interface WithLoss {
  readonly model: Model;
  readonly loss: string;
  /** Absent when the graph computes its loss by itself. */
  readonly logits: string | undefined;
}

/**
 * Gives a graph whose value `loss` is a scalar: its own output, or a named loss put onto an output. New inputs are
 * `targets` and, if asked for, `mask`. Throws `AutodiffError` `bad-request`.
 */
export function attachLoss(model: Model, settings: LossSettings): WithLoss {
  const known = inferShapes(model);
  const graph = createGraphBuilder(model.graph.name, model);
  if (settings.kind === 'output') {
    const name = ownLoss(model, known, settings.output);
    if (known.get(name)?.shape?.length === 0) return { model, loss: name, logits: undefined };
    const loss = graph.node('Reshape', [name, graph.int64s([])], {}, 'loss');
    return { model: graph.model(), loss, logits: undefined };
  }
  const output = settings.output ?? model.graph.outputs[0]?.name ?? '';
  const value = known.get(output);
  const declared = model.graph.outputs.some(({ name }) => name === output);
  if (!declared || !value?.shape || value.type !== 'float32')
    throw badRequest(
      `Cannot attach ${settings.kind}: it needs a float32 output of known rank, but the model has ` +
        `${declared ? `${output} (${value?.type} [${value?.shape ?? 'any shape'}])` : `no output ${output}`}. ` +
        'Choose another output.',
      { output },
    );
  const taken = ['targets', ...(settings.mask ? ['mask'] : [])].find((name) => known.has(name));
  if (taken !== undefined)
    throw badRequest(
      `Cannot attach ${settings.kind}: its input is named ${taken}, and the model already uses that name. ` +
        "Rename the model's value.",
      { taken },
    );
  const made = build({ graph, output, shape: value.shape }, settings);
  const { kind } = settings;
  const classes = kind === 'cross-entropy' ? targetClasses(settings, value.shape) : undefined;
  const metadata = classes ? { [classesKey]: JSON.stringify(classes) } : {};
  return { model: graph.model(metadata), loss: made, logits: output };
}
