import type { ModelHeader } from './checkpoint.ts';
import { buildClassifier } from './encoders/build-classifier.ts';
import { classifierOf } from './encoders/classifier-of.ts';
import { encoderOf } from './encoders/encoder.ts';
import { isEncoder } from './encoders/families.ts';
import { decoderIn } from './graph-of.ts';
import { buildDecoder } from './graphs/build-decoder.ts';
import { speechGraphOf } from './speech/build-whisper.ts';
import { isSpeechModel, whisperOf } from './speech/whisper.ts';
import { checkReadsText, imageFamilyOf, isSupportedImageModel } from './vision/families.ts';
import { buildImageClassifier, imageClassifierOf } from './vision/image-classifier.ts';

/** Throws the `CheckpointError` that `graphOf`, or for an encoder `classifierOf`, would throw for this config. */
export function checkArchitecture(
  config: ModelHeader['config'],
  kind: 'decoder' | 'encoder' | 'image' | 'speech' = 'decoder',
): void {
  if (kind === 'image') imageFamilyOf(config);
  else if (kind === 'speech') whisperOf(config);
  else if (kind === 'decoder') decoderIn({ config });
  else {
    checkReadsText(config);
    encoderOf(config);
  }
}

/** The kind of `checkArchitecture` that a use of a model asks for. */
export function architectureKindOf(
  use: Partial<Record<'isEncoder' | 'isImageModel' | 'isSpeechModel', boolean>>,
): Parameters<typeof checkArchitecture>[1] {
  if (use.isImageModel) return 'image';
  if (use.isSpeechModel) return 'speech';
  return use.isEncoder ? 'encoder' : 'decoder';
}

/** No weight's shape depends on the preprocessing. */
const anyInput = { height: 32, width: 32, mean: [0], deviation: [1] };

/**
 * Shapes of the weights that `graphOf` would read: no tied copy, no vision tower, no pretraining head. Reads none, and throws the same
 * `CheckpointError` for missing, extra or misshapen weights.
 */
export function weightShapes({ config, tensors }: ModelHeader): readonly (readonly number[])[] {
  const shapes = new Map<string, readonly number[]>();
  const empty = new Map(
    [...tensors].map(([name, tensor]) => {
      const read = (): Float32Array => {
        shapes.set(name, tensor.shape);
        return new Float32Array(0);
      };
      return [name, { ...tensor, read }];
    }),
  );
  const options = { texts: 'whole', lastOnly: false, bits: 32 } as const;
  const checkpoint = { config, tensors: empty, tokenizer: undefined };
  if (isEncoder(config)) buildClassifier(classifierOf(checkpoint, [''], ''));
  else if (isSpeechModel(config)) speechGraphOf(checkpoint);
  else if (isSupportedImageModel(config))
    buildImageClassifier(imageClassifierOf(checkpoint, [''], ''), anyInput);
  else buildDecoder(checkpoint, decoderIn({ config }), options);
  return [...shapes.values()];
}

/** For each layer of a decoder, how the names of its MLP's matrices end. */
export function mlpNames({ config }: Pick<ModelHeader, 'config'>): readonly (readonly string[])[] {
  const { layers, architecture } = decoderIn({ config });
  const { gate, up, down } = architecture.weights.perceptron;
  const names = [gate ?? [], up, down].flat();
  return layers.map((_, index) => names.map((name) => `.${index}.${name}.weight`));
}
