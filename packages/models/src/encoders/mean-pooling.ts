/**
 * Makes a classifier read the normalized mean of its tokens, which is what sentence encoders are trained for. `transformers` has
 * no such head, so this appends a layer whose attention is uniform: its queries are 0, and its values drown the residual.
 */
import type { CheckpointTensor } from '../checkpoint.ts';
import { computed } from '../computed-tensors.ts';
import type { Classifier } from './classifier-of.ts';
import { encoderOf } from './encoder.ts';

/** The first token's own state remains with the inverse of this weight. Float16 still holds the products. */
const valueFactor = 1_024;
/** The head's hidden layer scales the features so that tanh is nearly linear, or lifts most of them above ReLU's kink. */
const hiddenScale = 0.5;
const hiddenOffsets = { Tanh: 0, Relu: 1 } as const;

export interface PooledClassifier extends Classifier {
  /** The prefixes of the pretrained layers. */
  readonly layers: readonly string[];
  /** The output layer's input is at most `radius` away from the vector that has `offset` everywhere. */
  readonly features: { readonly radius: number; readonly offset: number; readonly normalized: true };
}

type Weights = readonly (readonly [string, CheckpointTensor])[];

const vector = (length: number, value: number): CheckpointTensor =>
  computed([length], () => new Float32Array(length).fill(value));

/** y = `factor` · x + `offset`. */
function scaling(name: string, [to, from]: readonly [number, number], factor: number, offset = 0): Weights {
  const read = (): Float32Array =>
    new Float32Array(to * from).map((_, at) => (at % (from + 1) === 0 ? factor : 0));
  return [
    [`${name}.weight`, computed([to, from], read)],
    [`${name}.bias`, vector(to, offset)],
  ];
}

/** Only the output layer remains in `head`. */
export function withMeanPooling(classifier: Classifier): PooledClassifier {
  const { family, width, innerWidth, layers } = encoderOf(classifier.config);
  const { layer: names, head } = family;
  const prefixOf = (index: number): string => `${family.root}${family.layers}.${index}.`;
  const [prefix, square, offset] = [
    prefixOf(layers),
    [width, width] as const,
    hiddenOffsets[head.activation],
  ];
  const added: Weights = [
    ...scaling(prefix + names.query, square, 0),
    ...scaling(prefix + names.key, square, 0),
    ...scaling(prefix + names.value, square, valueFactor),
    ...scaling(prefix + names.mixed, square, 1),
    ...scaling(prefix + names.up, [innerWidth, width], 0),
    ...scaling(prefix + names.down, [width, innerWidth], 0),
    ...[names.attentionNorm, names.outputNorm].flatMap(
      (name): Weights => [
        [`${prefix}${name}.weight`, vector(width, 1)],
        [`${prefix}${name}.bias`, vector(width, 0)],
      ],
    ),
    ...scaling(head.hidden, square, hiddenScale, offset),
  ];
  const layersKey = family.settings.names?.num_hidden_layers ?? 'num_hidden_layers';
  return {
    ...classifier,
    config: { ...classifier.config, [layersKey]: layers + 1 },
    tensors: new Map([...classifier.tensors, ...added]),
    head: [`${head.output}.weight`, `${head.output}.bias`],
    layers: Array.from({ length: layers }, (_, index) => prefixOf(index)),
    features: { radius: hiddenScale * Math.sqrt(width), offset, normalized: true },
  };
}
