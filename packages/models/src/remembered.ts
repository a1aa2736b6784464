/**
 * A graph that was made of a checkpoint remembers its settings and the names of its weights, as metadata: so that after
 * training it is a checkpoint again.
 */
import { countOf, type Model, OnnxError, parametersOf } from '@murmuration/graph';
import type { Checkpoint, CheckpointAdapter, CheckpointTensor, Origin, Values } from './checkpoint.ts';
import { asGpt2 } from './fresh-transformer.ts';
import { isConfig, withTiedHead } from './graphs/settings.ts';
import { isPartWeight } from './part-names.ts';

/** The metadata key, with JSON. */
const checkpointKey = 'murmuration.checkpoint';

interface Remembered {
  readonly config: Checkpoint['config'];
  readonly tensors: readonly string[];
  /** Absent in graphs of earlier versions. */
  readonly origin?: Origin;
  readonly preprocessor?: Checkpoint['config'];
}

/** The graph of a checkpoint, with that in its metadata. */
export function remembering(model: Model, { config, tensors, origin, preprocessor }: Checkpoint): Model {
  const remembered: Remembered = {
    config,
    tensors: [...tensors.keys()],
    ...(origin && { origin }),
    ...(preprocessor && { preprocessor }),
  };
  return { ...model, metadata: { ...model.metadata, [checkpointKey]: JSON.stringify(remembered) } };
}

/** An output head, by the names that architectures have for it. */
const isHead = (name: string): boolean => /(^|\.)(lm_head|embed_out)\.weight$/.test(name);

const isRemembered = (value: unknown): value is Remembered => {
  if (!isConfig(value)) return false;
  const { config, tensors, origin = {}, preprocessor = {} } = value;
  const hasNames = Array.isArray(tensors) && tensors.every((name) => typeof name === 'string');
  return isConfig(config) && hasNames && isConfig(origin) && isConfig(preprocessor);
};

/** Nothing for a text that is no JSON. */
export function parse(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

/** What the graph remembers, if it was made of a checkpoint. Throws `OnnxError` `malformed` for anything else there. */
export function rememberedIn({ metadata }: Model): Remembered | undefined {
  const json = metadata[checkpointKey];
  if (json === undefined) return undefined;
  const remembered = parse(json);
  if (isRemembered(remembered)) return remembered;
  throw new OnnxError(`metadata ${checkpointKey}: expected a checkpoint's settings as JSON`, {
    code: 'malformed',
  });
}

/** Where the checkpoint that a graph was made of came from. Throws like `checkpointIn`. */
export const originIn = (model: Model): Origin | undefined => rememberedIn(model)?.origin;

/** Values of the checkpoint's small weights that are constants of the graph, such as frozen norms. Throws likewise. */
export function constantWeightsIn(model: Model): number {
  const known = new Set(rememberedIn(model)?.tensors);
  return model.graph.initializers
    .filter(({ name }) => known.has(name))
    .reduce((sum, { shape }) => sum + countOf(shape), 0);
}

/** The licence of the checkpoint that a graph was made of, as its card has it. Throws like `checkpointIn`. */
export const licenceOf = (model: Model): string | undefined => originIn(model)?.license;

/** The `model_type` of the checkpoint that `checkpointIn` makes of a graph, if it makes one. Throws like `checkpointIn`. */
export function modelTypeOf(model: Model): string | undefined {
  const remembered = rememberedIn(model);
  if (remembered) return remembered.config.model_type?.toString();
  return model.graph.name === 'gpt' ? 'gpt2' : undefined;
}

/** An output head that is missing became one with the embedding, whose values it had. */
const isTied = ({ tensors }: Remembered, weights: Pick<ReadonlySet<string>, 'has'>): boolean =>
  tensors.some((name) => isHead(name) && !weights.has(name));

const configOf = (remembered: Remembered, weights: Pick<ReadonlySet<string>, 'has'>): Checkpoint['config'] =>
  isTied(remembered, weights) ? withTiedHead(remembered.config, true) : remembered.config;

/**
 * The `config.json` of the checkpoint that a graph was made of, if it trains weights of the checkpoint and no others, such
 * as adapters or a part. Throws like `checkpointIn`.
 */
export function configIn(model: Model): Checkpoint['config'] | undefined {
  const remembered = rememberedIn(model);
  const known = new Set(remembered?.tensors.filter((name) => !isPartWeight(name)));
  if (!remembered || !parametersOf(model).every(({ name }) => known.has(name))) return undefined;
  const weights = new Set([...model.graph.inputs, ...model.graph.initializers].map(({ name }) => name));
  return configOf(remembered, weights);
}

/** The weights of a model that a run trains, by their names in its graph. */
export interface TrainedWeights {
  /** A weight that has its adapter inside and keeps its old values for others is there twice: `NAME`, `NAME.adapted`. */
  readonly weights: ReadonlyMap<string, Values>;
  /** Beside the weights, where they are not merged into them. */
  readonly adapters?: readonly CheckpointAdapter[];
}

const asTensor = ({ shape, read, readNibbles, readBytes }: Values): CheckpointTensor => ({
  shape,
  storage: 'float32',
  read,
  ...(readNibbles && { readNibbles }),
  ...(readBytes && { readBytes }),
});

/**
 * What a run trains as a checkpoint, with the settings that a graph of `graphOf` remembers, or as GPT-2 where the run
 * began with a fresh transformer. Nothing for any other model.
 */
export function checkpointIn(
  model: Model,
  { weights, adapters = [] }: TrainedWeights,
): Omit<Checkpoint, 'tokenizer'> | undefined {
  const remembered = rememberedIn(model);
  if (!remembered) return asGpt2(model, weights);
  const tensors = remembered.tensors.flatMap((name): [string, CheckpointTensor][] => {
    const values = weights.get(name);
    return values ? [[name, asTensor(values)]] : [];
  });
  // A head that was the embedding, and is no longer, since only the head was adapted.
  const head = remembered.tensors.flatMap((name) => weights.get(`${name}.adapted`) ?? [])[0];
  return {
    config: head ? withTiedHead(remembered.config, false) : configOf(remembered, weights),
    tensors: new Map([...tensors, ...(head ? [['lm_head.weight', asTensor(head)] as const] : [])]),
    ...(adapters.length > 0 && { adapters }),
    ...(remembered.origin && { origin: remembered.origin }),
    ...(remembered.preprocessor && { preprocessor: remembered.preprocessor }),
  };
}
