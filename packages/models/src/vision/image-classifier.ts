/** From any checkpoint of an image model to what `AutoModelForImageClassification` computes, and back to its files. */
import { createGraphBuilder, int, type Model } from '@murmuration/graph';
import type { Checkpoint, CheckpointTensor } from '../checkpoint.ts';
import { finishedModel } from '../encoders/build-classifier.ts';
import { type Classifier, configFor, outputLayerOf } from '../encoders/classifier-of.ts';
import { constantNode } from '../graphs/nodes.ts';
import { createSettings } from '../graphs/settings.ts';
import { createWeights } from '../graphs/weights.ts';
import { imageFamilyOf } from './families.ts';
import { type Preprocessing, preprocessingOf } from './preprocessing.ts';

export interface ImageClassifier extends Omit<Classifier, 'contextMax'> {
  /** Of a convolutional network: the prefix of its last stage's weights. */
  readonly lastStage: string | undefined;
}

const zero: CheckpointTensor = { shape: [], storage: 'float32', read: () => new Float32Array(1) };

const [weight, bias] = ['classifier.weight', 'classifier.bias'];

/**
 * The backbone with an output layer `classifier` for these classes, whose rows are drawn from `seed` unless the checkpoint
 * has them. Reads no weights. Throws `CheckpointError`.
 */
export function imageClassifierOf(
  checkpoint: Checkpoint,
  classes: readonly string[],
  seed: string,
  { multiLabel = false }: { readonly multiLabel?: boolean } = {},
): ImageClassifier {
  const { config, tensors } = checkpoint;
  const family = imageFamilyOf(config);
  const settings = createSettings(config, family);
  const body = [...tensors].flatMap(([name, tensor]): [string, CheckpointTensor][] => {
    const own = name.startsWith(family.root) ? name.slice(family.root.length) : name;
    const isUsed =
      /^(embeddings|embedder|encoder|layernorm)\./.test(own) && !/mask_token|_tracked$/.test(own);
    return isUsed ? [[family.root + own, tensor]] : [];
  });
  const earlier = new Map(
    [...tensors].map(([name, tensor]) => [name.replace(family.output, 'classifier'), tensor]),
  );
  const { output, ...kept } = outputLayerOf(
    { config, tensors: earlier },
    'classifier',
    classes,
    family.featureCount(settings),
    seed,
  );
  return {
    ...checkpoint,
    config: { ...configFor(config, family.classifierClass, classes, multiLabel), ...family.overrides },
    tensors: new Map([...body, ...output]),
    head: [weight, bias],
    ...kept,
    lastStage: family.lastStage?.(settings),
  };
}

/**
 * The graph of a checkpoint from `imageClassifierOf`: `images` (float32 [batch, 3, height, width], from 0 to 1) → `logits`
 * [batch, classes]. Throws `CheckpointError` for missing, misshapen and unknown weights.
 */
export function buildImageClassifier(
  checkpoint: Checkpoint,
  { height, width, mean, deviation }: Omit<Preprocessing, 'resize'> = preprocessingOf(checkpoint),
): Model {
  const family = imageFamilyOf(checkpoint.config);
  const settings = createSettings(checkpoint.config, family);
  const graph = createGraphBuilder(String(checkpoint.config.model_type));
  const weights = createWeights(checkpoint, graph);
  /** A list has one number for each channel. */
  const constant = (values: number | readonly number[]): string =>
    constantNode(graph, values, [[values].flat().length, 1, 1]);
  const images = graph.input('images', 'float32', ['batch', 3, height, width]);
  const pixels = graph.node('Div', [graph.node('Sub', [images, constant(mean)]), constant(deviation)]);
  const features = family.features({ graph, weights, settings, constant, height, width }, pixels);
  const [classes = 0] = weights.shapeOf(weight);
  const head = [
    weights.take(weight, [classes, family.featureCount(settings)]),
    weights.take(bias, [classes]),
  ];
  graph.output(graph.node('Gemm', [features, ...head], { transB: int(1) }, 'logits'), 'float32', [
    'batch',
    classes,
  ]);
  return finishedModel(graph, weights);
}

/** A checkpoint from `imageClassifierOf` as `transformers` names its parts. */
export function savedImageClassifier(checkpoint: Checkpoint): Checkpoint {
  const { output, processorClass } = imageFamilyOf(checkpoint.config);
  const { feature_extractor_type: earlier = processorClass, ...settings } = checkpoint.preprocessor ?? {};
  const renamed = (name: string): string => name.replace(/^classifier\./, `${output}.`);
  const named = [...checkpoint.tensors].map(([name, tensor]) => [renamed(name), tensor] as const);
  // They are unused, but `transformers` warns of an untrained model without them.
  const counters = named
    .filter(([name]) => name.endsWith('.running_mean'))
    .map(([name]) => [name.replace('running_mean', 'num_batches_tracked'), zero] as const);
  return {
    ...checkpoint,
    tensors: new Map([...named, ...counters]),
    preprocessor: {
      image_processor_type: String(earlier).replace('FeatureExtractor', 'ImageProcessor'),
      ...settings,
    },
  };
}
