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
  use: Partial<Record<'isEncoder' | 'isImageModel' | 'isSpeechModel', boolean>> = {},
): void {
  if (use.isImageModel) imageFamilyOf(config);
  else if (use.isSpeechModel) whisperOf(config);
  else if (use.isEncoder) {
    checkReadsText(config);
    encoderOf(config);
  } else decoderIn({ config });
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
  const checkpoint = { config, tensors: empty, tokenizer: undefined };
  if (isEncoder(config)) buildClassifier(classifierOf(checkpoint, [''], ''));
  else if (isSpeechModel(config)) speechGraphOf(checkpoint);
  else if (isSupportedImageModel(config))
    buildImageClassifier(imageClassifierOf(checkpoint, [''], ''), anyInput);
  else buildDecoder(checkpoint, decoderIn({ config }), { texts: 'whole' });
  return [...shapes.values()];
}

/** For each layer of a decoder, how the names of its MLP's matrices end. */
export function mlpNames({ config }: Pick<ModelHeader, 'config'>): readonly (readonly string[])[] {
  const { layers, architecture } = decoderIn({ config });
  const { gate, up, down } = architecture.weights.perceptron;
  const names = [gate ?? [], up, down].flat();
  return layers.map((_, index) => names.map((name) => `.${index}.${name}.weight`));
}
