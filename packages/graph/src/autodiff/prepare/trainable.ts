/** Which of a graph's weights train. */

import type { Model, Node, Tensor } from '../../onnx/model.ts';
import { usedValues } from '../../onnx/subgraphs.ts';
import { countOf } from '../../onnx/tensor-data.ts';
import { badRequest } from '../errors.ts';
import { withoutGradient } from '../rules/table.ts';
import { type ConstantKind, constantsAmong } from './constants.ts';
import { firstNames, matchesPattern, matchesWeight } from './patterns.ts';

/** What trains: every weight, those with matching names, or small matrices beside chosen weights. */
export type Trainable =
  | { readonly kind: 'all' }
  /**
   * Names of weights; `*` stands for any text, a pattern without it for any part of a name, `!` in front excludes. A
   * pattern that matches no weight chooses the constants that it matches.
   */
  | { readonly kind: 'pattern'; readonly patterns: readonly string[] }
  /**
   * Low-rank adaptation (Hu et al. 2021): y = x·W + (alpha/rank)·(x·A)·B with A and B trained. `targets` are patterns
   * of names of weights, or of the matrix products that use them; unless given, all but the output head.
   */
  | {
      readonly kind: 'lora';
      readonly rank: number;
      /** Twice the rank unless said otherwise. */
      readonly alpha?: number;
      readonly targets?: readonly string[];
      /** Exact names of weights that train in full and get no adapter, such as a new classification head. */
      readonly full?: readonly string[];
    };

/** Names of the frequencies of rotary embeddings, which scaling for long contexts may have put out of order. */
const frequencies = ['*inv_freq', '*rotary_emb*'];

/** Where a single number is a weight like others: a bias, the slope of a PRelu, a factor that Softplus keeps positive. */
const singleWeights: Readonly<Record<string, readonly number[]>> = {
  Add: [0, 1],
  Gemm: [1, 2],
  MatMul: [0, 1],
  Conv: [1, 2],
  ConvTranspose: [1, 2],
  PRelu: [1],
  Softplus: [0],
  BatchNormalization: [1, 2],
  LayerNormalization: [1, 2],
  InstanceNormalization: [1, 2],
};

const positionsIn = (
  table: Readonly<Record<string, readonly number[]>>,
  operator: string,
): readonly number[] => (Object.hasOwn(table, operator) ? (table[operator] ?? []) : []);

/** Values that stand where a single number is a weight. */
const singleWeightsOf = (model: Model): ReadonlySet<string> =>
  new Set(
    model.graph.nodes.flatMap(({ operator, inputs }) =>
      positionsIn(singleWeights, operator).map((index) => inputs[index] ?? ''),
    ),
  );

/** Inputs of operators that set how they work and are no weights, by position. */
const settingInputs: Readonly<Record<string, readonly number[]>> = {
  Clip: [1, 2],
  Dropout: [1],
  Pad: [2],
  Resize: [1, 2],
  OneHot: [2],
  QuantizeLinear: [1],
  DequantizeLinear: [1],
  BatchNormalization: [3, 4],
  RotaryEmbedding: [1, 2],
  SoftmaxCrossEntropyLoss: [2],
  NegativeLogLikelihoodLoss: [2],
};

const usesAsWeight = (node: Node, name: string): boolean =>
  !withoutGradient.has(node.operator) &&
  (node.inputs.some(
    (input, index) => input === name && !positionsIn(settingInputs, node.operator).includes(index),
  ) ||
    (!node.inputs.includes(name) && usedValues(node).includes(name)));

/** The values on which the loss depends in a way that could have a gradient. */
function reachesLoss(model: Model, loss: string): ReadonlySet<string> {
  const reaching = new Set([loss]);
  for (const node of model.graph.nodes.toReversed()) {
    if (withoutGradient.has(node.operator) || !node.outputs.some((output) => reaching.has(output))) continue;
    for (const value of usedValues(node)) if (usesAsWeight(node, value)) reaching.add(value);
  }
  return reaching;
}

/** The initializers that could train, in the order of the graph. */
export interface Candidates {
  readonly weights: readonly Tensor[];
  /** They train only if a pattern asks for them. */
  readonly constants: ReadonlyMap<Tensor, ConstantKind>;
}

/**
 * The float32 initializers that reach the loss as weights, and the constants among them; of those that the file has
 * `stored`. A single number counts where it is a bias or a slope, without dimensions never.
 */
export function candidatesOf(model: Model, loss: string, stored: ReadonlySet<string>): Candidates {
  const reaching = reachesLoss(model, loss);
  const singles = singleWeightsOf(model);
  const all = model.graph.initializers.filter(
    ({ name, type, shape }) =>
      stored.has(name) &&
      type === 'float32' &&
      shape.length > 0 &&
      (countOf(shape) > 1 || singles.has(name)) &&
      reaching.has(name),
  );
  const named = all.filter(({ name }) => matchesPattern(name, frequencies));
  const constants = new Map([
    ...named.map((tensor) => [tensor, 'frequencies'] as const),
    ...constantsAmong(
      model,
      all.filter((tensor) => !named.includes(tensor)),
    ),
  ]);
  return { weights: all.filter((tensor) => !constants.has(tensor)), constants };
}

/** What patterns choose among candidates. Throws `AutodiffError` `bad-request` when one matches nothing. */
export function chooseWeights(
  { weights, constants }: Candidates,
  patterns: readonly string[],
): readonly Tensor[] {
  const excluding = patterns.filter((pattern) => pattern.startsWith('!')).map((pattern) => pattern.slice(1));
  const including = patterns.filter((pattern) => !pattern.startsWith('!'));
  const matching = (pattern: string): readonly Tensor[] => {
    const matches = (tensor: Tensor): boolean => matchesWeight(tensor, [pattern]);
    const found = weights.filter(matches);
    return found.length > 0 ? found : [...constants.keys()].filter(matches);
  };
  const idle = [...including, ...excluding].find((pattern) => matching(pattern).length === 0);
  if (idle !== undefined || patterns.length === 0)
    throw badRequest(
      `${idle === undefined ? 'No weight pattern was given' : `The pattern ${JSON.stringify(idle)} matches no weight`}. ` +
        `Choose from: ${firstNames(new Set(weights.map(({ name }) => name)))}`,
      { patterns },
    );
  const chosen = including.length === 0 ? weights : [...new Set(including.flatMap(matching))];
  return chosen.filter((tensor) => !matchesWeight(tensor, excluding));
}
