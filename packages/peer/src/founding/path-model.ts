/**
 * A trunk that is trained from scratch, beside a part that each peer keeps to itself. Every step trains both, and deltas
 * carry the trunk alone. Its parameters come first, so the local ones are one range.
 */

import { createLayout } from '@murmuration/base';
import { countOf, parametersOf, prepareTraining } from '@murmuration/graph';
import {
  addPart,
  graphOf,
  isPartWeight,
  neuronsFor,
  randomTrunk,
  type TrunkSizes,
} from '@murmuration/models';
import { byteTokenizer } from '@murmuration/tokenizer';
import { freshNonce, type TextModelConfig, withText } from '../create-run.ts';
import type { RunModel } from './run-model.ts';

/** The options of `pathModel`. */
export interface PathModelConfig extends TextModelConfig {
  /** The local part's approximate fraction of a peer's parameters. */
  readonly partShare: number;
  readonly seed?: string;
}

/** Feed-forward layers are the parts' place, so the trunk has few neurons: half as many as its width. */
const trunkNeurons = (width: number): number => 32 * Math.ceil(width / 64);

/** A transformer to train from scratch: a random trunk, and a local part with `partShare` of the parameters. */
export function pathModel({ partShare, seed = freshNonce(), ...config }: PathModelConfig): RunModel {
  const { tokenizer, vocabulary = tokenizer?.vocabulary ?? byteTokenizer.vocabulary, width } = config;
  const sizes: TrunkSizes = { ...config, vocabulary, neurons: trunkNeurons(width) };
  const trunk = randomTrunk(sizes, seed);
  const shared = trunk.tensors.values().reduce((sum, { shape }) => sum + countOf(shape), 0);
  const forward = graphOf(addPart(trunk, neuronsFor(trunk, (shared * partShare) / (1 - partShare))));
  const initializers = forward.graph.initializers.toSorted(
    (a, b) => Number(isPartWeight(a.name)) - Number(isPartWeight(b.name)),
  );
  const { model, parameters } = prepareTraining(
    { ...forward, graph: { ...forward.graph, initializers } },
    { loss: { kind: 'cross-entropy', ignoreIndex: -100 }, trains: { kind: 'all' }, text: {} },
  );
  const { length: localFrom } = createLayout(parametersOf(model).filter(({ name }) => !isPartWeight(name)));
  return { ...withText(model, config), parameters, isRandom: true, localFrom };
}
