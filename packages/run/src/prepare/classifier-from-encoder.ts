/** A run that fine-tunes a text encoder as a classifier. */

import { createLayout, type SettingsOf, weightsSeedOf } from '@murmuration/base';
import {
  type FrozenBits,
  frozenOf,
  initializeParameters,
  type Model,
  parametersOf,
  prepareTraining,
  storeWeights,
  type Trainable,
  type TrainingRequest,
} from '@murmuration/graph';
import {
  type Classifier,
  classifierGraphOf,
  classifierOf,
  openCheckpoint,
  withMeanPooling,
} from '@murmuration/models';
import type { RunModel } from '@murmuration/peer';
import { specialTokensMetadata } from '@murmuration/tokenizer';
import { badOption, RunError } from '../errors.ts';
import { fitsProbe, type Weights, withProbe } from './with-probe.ts';

/** The options of `classifierFromEncoder`. */
export interface EncoderOptions {
  /** The model's folder. */
  readonly path: string;
  /** Names of the table's columns. */
  readonly text: string;
  readonly label: string;
  readonly classes: readonly string[];
  /** Present if a row has any number of the classes: how the table gives them. */
  readonly multiLabel?: 'list' | 'columns' | undefined;
  readonly rules?: Pick<SettingsOf<'table'>, 'reading' | 'patient'>;
  /** The encoder's trainable parameters; the classification head is always fully trained. */
  readonly trains: Trainable;
  readonly frozenBits: FrozenBits;
  /** The truncation length in tokens, capped at the model's limit. */
  readonly context: number;
  /** Of the new head and the adapters; random by default. */
  readonly seed?: number | undefined;
  /** Computes a new output layer from class sums, on mean-pooled features. `trains` must be LoRA. */
  readonly fromClassSums?: boolean;
}

/** A trainable text classifier built from a pretrained encoder. */
export interface EncoderModel {
  readonly model: RunModel;
  readonly context: number;
  /** Whether the checkpoint was a classifier for some of these classes already. */
  readonly keepsOutput: boolean;
  readonly changedClasses?: Classifier['changedClasses'];
}

/** Two special tokens, and one of the text. */
const contextMin = 3;

function withHead(trains: Trainable, head: readonly string[]): Trainable {
  if (trains.kind === 'lora') return { ...trains, full: head };
  const isChoice = trains.kind === 'pattern' && trains.patterns.some((pattern) => !pattern.startsWith('!'));
  return isChoice ? { ...trains, patterns: [...trains.patterns, ...head] } : trains;
}

/** The training graph of a pretrained model, and its weights. Adapters are drawn from `seed`. */
export function trainableModel(forward: Model, seed: string, request: TrainingRequest): Weights {
  const prepared = prepareTraining(forward, { ...request, tying: false });
  const declarations = parametersOf(prepared.model);
  const adapters = declarations.filter(({ initial }) => initial.kind !== 'given');
  const parameters = new Float32Array(createLayout(declarations).length);
  parameters.set(prepared.parameters);
  parameters.set(initializeParameters(adapters, seed), prepared.parameters.length);
  const frozen = frozenOf(prepared.model);
  return {
    graph: prepared.model,
    parameters,
    ...(frozen.length > 0 && {
      frozen: { values: createLayout(frozen).length, blob: storeWeights(frozen, prepared.frozen) },
    }),
  };
}

interface ClassifierTraining extends Pick<EncoderOptions, 'trains' | 'frozenBits' | 'multiLabel'> {
  readonly head: readonly string[];
  readonly seed: string;
}

/** The same of a classifier. The weights of `head` train in full. */
export const trainableClassifier = (
  forward: Model,
  { head, trains, frozenBits, seed, multiLabel }: ClassifierTraining,
): Weights =>
  trainableModel(forward, seed, {
    loss: { kind: multiLabel ? 'bce' : 'cross-entropy' },
    trains: withHead(trains, head),
    frozenBits,
  });

function pooledClassifier(classifier: Classifier, options: Omit<ClassifierTraining, 'head'>): Weights {
  const pooled = withMeanPooling(classifier);
  const { head, layers: targets, features } = pooled;
  const trains = { targets, ...options.trains };
  const weights = trainableClassifier(classifierGraphOf(pooled), { ...options, trains, head });
  return withProbe(weights, head, { ...features, ...(options.multiLabel && { multiple: true }) });
}

/**
 * Builds a trainable text classifier from a pretrained encoder, such as BERT. Throws `RunError` `bad-tokenizer`,
 * `bad-option`, and the errors of reading and preparing the checkpoint.
 */
export async function classifierFromEncoder(options: EncoderOptions): Promise<EncoderModel> {
  const { freshNonce, nameTokenizer } = await import('@murmuration/peer');
  const { path, classes, multiLabel } = options;
  const seed = weightsSeedOf(options, freshNonce());
  const classifier = classifierOf(openCheckpoint(path), classes, seed, {
    multiLabel: multiLabel !== undefined,
  });
  const { tokenizer, head, keepsOutput, config } = classifier;
  if (!tokenizer || tokenizer.vocabulary > Number(config.vocab_size))
    throw new RunError(
      `Cannot fine-tune ${path}: ${tokenizer ? `its tokenizer has ${tokenizer.vocabulary} tokens, but the model only ${config.vocab_size}` : 'it has no tokenizer.json or vocab.txt'}. ` +
        "Save the model's own tokenizer into that folder.",
      { code: 'bad-tokenizer' },
    );
  const context = Math.min(options.context, classifier.contextMax);
  if (context < contextMin)
    throw badOption(`The context of an encoder must be at least ${contextMin} tokens, got ${context}.`);
  const weights =
    options.fromClassSums && !keepsOutput && fitsProbe(classifier)
      ? pooledClassifier(classifier, { ...options, seed })
      : trainableClassifier(classifierGraphOf(classifier), { ...options, head, seed });
  const model: RunModel = {
    ...weights,
    graph: { ...weights.graph, metadata: { ...weights.graph.metadata, ...specialTokensMetadata(tokenizer) } },
    data: {
      kind: 'table',
      ...options.rules,
      columns: [{ name: options.text, type: 'text', tokenizer: nameTokenizer(tokenizer), context }],
      label: { name: options.label, classes: [...classes], ...(multiLabel && { multiLabel }) },
    },
    tokenizer: tokenizer.file,
  };
  return { model, context, keepsOutput, changedClasses: classifier.changedClasses };
}
