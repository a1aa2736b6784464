/**
 * From the ONNX file that an institution has to the graph that a run shares. In order: the newest operator forms and
 * constants folded (`simplifyModel`), an embedding and its copy as output head tied, text inputs bound,
 * the loss put on, adapters inserted, weights taken out. Weights are the file's initializers; what it writes as
 * Constant nodes stays constant. What comes out is a *training model*: inputs are samples, parameters (metadata
 * `murmuration.parameters`) and frozen weights (`murmuration.frozen`); outputs are `loss` and what the file gave.
 * Everything that a peer will execute is in that graph, as standard operators.
 */
import { createGraphBuilder } from '../../onnx/graph-builder.ts';
import type { Model, Node, Tensor } from '../../onnx/model.ts';
import { pruneModel } from '../../onnx/prune.ts';
import { simplifyModel } from '../../onnx/simplify/simplify-model.ts';
import { givenNames, renameGraph } from '../../onnx/subgraphs.ts';
import { badRequest } from '../errors.ts';
import { type FrozenBits, withWidth } from '../frozen/choose-width.ts';
import type { FrozenWeight } from '../frozen/frozen-weights.ts';
import { checkOperators } from '../operator-support.ts';
import type { Constant } from './constants.ts';
import { declareWeights } from './declarations.ts';
import { attachAdapters } from './lora.ts';
import { attachLoss, type LossSettings } from './losses.ts';
import { mergeAdapters } from './merge-adapters.ts';
import { bindTextInputs, type TextInputs, tokensOf } from './text-inputs.ts';
import { type Tie, tieWeights } from './tie-weights.ts';
import { candidatesOf, chooseWeights, type Trainable } from './trainable.ts';
import { insideTraining, outsideTraining } from './training-mode.ts';
import { unpackSequences } from './unpack-sequences.ts';
import { takeWeightsOut, type WithoutWeights } from './weights.ts';

/** What to make of a file. */
export interface TrainingRequest {
  readonly loss: LossSettings;
  readonly trains: Trainable;
  /** The model reads text: tokens, and inputs that follow from them. Without it samples are arrays by input name. */
  readonly text?: TextInputs;
  /**
   * The mode of dropout and batch normalization during training: as exported (default), training (refused for a model
   * with neither), or inference.
   */
  readonly mode?: 'as-exported' | 'training' | 'inference';
  /** Whether to tie an output head that equals the embedding (default). */
  readonly tying?: boolean;
  /** Bits per weight of the frozen matrices, on disk and in memory; 32 by default. */
  readonly frozenBits?: FrozenBits;
}

/** A training model and its values. */
export interface PreparedTraining extends WithoutWeights {
  /** The heads that became one with an embedding. */
  readonly tied: readonly Tie[];
  /**
   * What the file holds like weights and does not train, such as masks; empty for adapters, beside which no weight
   * trains.
   */
  readonly constants: readonly Constant[];
}

/** The metadata key of the names that inputs and outputs had in the file, as JSON: new name → old name. */
export const namesKey = 'murmuration.names';

/** New names of inputs and outputs, each with its name in the file. */
export type OriginalNames = Readonly<Record<string, string>>;

const mapNodes = (model: Model, change: (node: Node) => Node): Model => ({
  ...model,
  graph: { ...model.graph, nodes: model.graph.nodes.map(change) },
});

/** Exporters in evaluation mode leave dropout out, and fold batch normalization into the weights around it. */
function checkHasModes({ graph }: Model): void {
  if (graph.nodes.some(({ operator }) => operator === 'Dropout' || operator === 'BatchNormalization')) return;
  throw badRequest(
    'Cannot use training mode: the model has no Dropout or BatchNormalization node. ' +
      'The exporter may have removed them or folded them into the weights. Export the model in training mode.',
  );
}

function inMode(model: Model, { mode, trains }: TrainingRequest): Model {
  if (mode === 'inference' || trains.kind === 'lora') return mapNodes(model, outsideTraining);
  if (mode !== 'training') return model;
  checkHasModes(model);
  const builder = createGraphBuilder(model.graph.name, model);
  const yes = builder.initializer({
    name: 'murmuration.training',
    type: 'bool',
    shape: [],
    data: Uint8Array.of(1),
  });
  return mapNodes(builder.model(), (node) => insideTraining(node, yes));
}

/** Renames values that the run's conventions name; each new name must be free. */
function renamed(model: Model, names: ReadonlyMap<string, string>): Model {
  const taken = new Set(givenNames(model.graph));
  const clash = [...names].find(([from, to]) => from !== to && taken.has(to))?.[1];
  if (clash !== undefined)
    throw badRequest(
      `Cannot prepare the model for training: it uses the reserved name ${clash}. Rename that value.`,
      { name: clash },
    );
  return { ...model, graph: renameGraph(model.graph, (name) => names.get(name) ?? name) };
}

/** How frozen weights are stored: masks and other constants, which are not among `weights`, keep every bit. */
function listFrozen(weights: readonly Tensor[], bits: FrozenBits): (tensor: Tensor) => FrozenWeight {
  const names = new Set(weights.map(({ name }) => name));
  return (tensor) => withWidth(tensor, names.has(tensor.name) ? bits : 32);
}

/**
 * Makes a training model of a forward model. Gives the graph and the weights' values, flat, in the order of the lists
 * in its metadata; parameters that the file does not have (adapters) have none: they begin by their declarations.
 * Adapters that the file has already become part of its weights before new ones are attached.
 * Throws `AutodiffError` `bad-request` for a request that does not fit the file, `foreign-operator` for an
 * operator that no run may have, `OnnxError` for a bad file.
 */
export function prepareTraining(given: Model, request: TrainingRequest): PreparedTraining {
  const file = unpackSequences(given);
  checkOperators(file);
  const { trains, text, tying = true } = request;
  const source = trains.kind === 'lora' ? mergeAdapters(file) : file;
  const simple = simplifyModel(source);
  const { model: plain, tied } = tying ? tieWeights(simple) : { model: simple, tied: [] };
  const bound = text ? bindTextInputs(plain, text) : plain;
  const { model: whole, loss, logits } = attachLoss(inMode(bound, request), request.loss);
  const names = new Map([[loss, 'loss'], ...(text && logits ? [[logits, 'logits'] as const] : [])]);
  const others = whole.graph.outputs.map(({ name }) => name).filter((name) => name !== loss);
  const conventional = renamed(pruneModel(whole, [loss, ...others]), names);
  const original: OriginalNames = {
    ...(text ? { tokens: tokensOf(plain, text.tokens).name } : {}),
    ...Object.fromEntries(
      [...names].filter(([from]) => others.includes(from)).map(([from, to]) => [to, from]),
    ),
  };
  const model: Model = {
    ...conventional,
    metadata: { ...conventional.metadata, [namesKey]: JSON.stringify(original) },
  };
  const { frozenBits = 32 } = request;
  const stored = new Set(file.graph.initializers.map(({ name }) => name));
  const outputs = model.graph.outputs.map(({ name }) => name).filter((name) => name !== 'loss');
  if (trains.kind === 'lora') {
    const list = listFrozen(frozenBits === 32 ? [] : candidatesOf(model, 'loss', stored).weights, frozenBits);
    const adapters = attachAdapters(model, trains);
    const full = model.graph.initializers.filter(({ name }) => trains.full?.includes(name));
    const declarations = [...declareWeights(model, full, outputs), ...adapters.declarations];
    return Object.assign(takeWeightsOut(adapters.model, declarations, list), { tied, constants: [] });
  }
  const candidates = candidatesOf(model, 'loss', stored);
  const chosen = trains.kind === 'all' ? candidates.weights : chooseWeights(candidates, trains.patterns);
  const declarations = declareWeights(model, chosen, outputs.length > 0 ? outputs : ['loss']);
  if (declarations.length === 0)
    throw badRequest(
      'Nothing to train: the loss depends on no trainable weight. Choose another loss or other weights.',
    );
  const constants = [...candidates.constants]
    .filter(([tensor]) => !chosen.includes(tensor))
    .map(([{ name, shape }, kind]) => ({ name, shape, kind }));
  const list = listFrozen(candidates.weights, frozenBits);
  // A spread would read `parameters`.
  return Object.assign(takeWeightsOut(model, declarations, list), { tied, constants });
}
