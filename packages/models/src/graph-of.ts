import { withHint } from '@murmuration/base';
import type { Model } from '@murmuration/graph';
import type { Checkpoint } from './checkpoint.ts';
import { buildClassifier } from './encoders/build-classifier.ts';
import { isEncoder } from './encoders/families.ts';
import { CheckpointError } from './errors.ts';
import type { Architecture } from './graphs/architecture.ts';
import { architectures } from './graphs/architectures.ts';
import { buildDecoder, type DecoderUse } from './graphs/build-decoder.ts';
import { type Decoder, decoderOf } from './graphs/decoder.ts';
import { type Config, createSettings, ofDecoder } from './graphs/settings.ts';
import { rememberedIn, remembering } from './remembered.ts';
import { isSpeechModel } from './speech/whisper.ts';
import { checkReadsText, isImageModel } from './vision/families.ts';
import { buildImageClassifier } from './vision/image-classifier.ts';

export function architectureOf(config: Config): Architecture {
  const { model_type: type } = config;
  if (isEncoder(config))
    throw new CheckpointError(
      withHint(
        `config.json: model_type "${type}" is a text encoder, which cannot generate text`,
        'To fine-tune it as a classifier, name the column to predict: murmur train MODEL --data FILE --label COLUMN',
      ),
      { code: 'unknown-architecture', type, known: Object.keys(architectures) },
    );
  if (typeof type === 'string' && Object.hasOwn(architectures, type))
    return architectures[type] as Architecture;
  checkReadsText(config);
  if (isSpeechModel(config))
    throw new CheckpointError(
      `config.json: model_type "${type}" is a speech model, which needs audio. To fine-tune it: murmur train MODEL ` +
        '--data RECORDINGS. To transcribe with that run: murmur predict --data FILE',
      { code: 'unknown-architecture', type, isUnknownType: true },
    );
  throw new CheckpointError(
    'config.json: ' +
      `${type === undefined ? 'model_type is missing' : `model_type ${JSON.stringify(type)} is not supported`} ` +
      `(supported: ${Object.keys(architectures).join(', ')}). Choose another text generation model.`,
    { code: 'unknown-architecture', type, known: Object.keys(architectures), isUnknownType: true },
  );
}

export function decoderIn({ config }: Pick<Checkpoint, 'config'>): Decoder {
  const architecture = architectureOf(config);
  return decoderOf(architecture, createSettings(ofDecoder(config), architecture.settings));
}

/** How many tokens a model can look back: as many as it has positions for. */
export function contextOf({ config }: Pick<Checkpoint, 'config'>): number {
  const { settings } = architectureOf(config);
  return createSettings(ofDecoder(config), settings).count('max_position_embeddings');
}

/** The same of a graph that was made of a decoder's checkpoint; absent for any other. */
export function contextIn(model: Model): number | undefined {
  const remembered = model.graph.nodes.length > 0 ? rememberedIn(model) : undefined;
  return remembered && ![isEncoder, isImageModel, isSpeechModel].some((is) => is(remembered.config))
    ? contextOf(remembered)
    : undefined;
}

/** Beyond this length, rotary frequencies depend on the longest text of a pass. Infinite for most models. */
export const fixedRotaryLength = (checkpoint: Pick<Checkpoint, 'config'>): number =>
  Math.min(
    ...decoderIn(checkpoint).layers.map(
      ({ rotary }) => (rotary?.long ?? rotary?.stretch)?.beyond ?? Infinity,
    ),
  );

/**
 * A checkpoint as a forward graph: input `tokens` (int64 [batch, context]), output `logits` (float32 [batch, context,
 * vocabulary]), and its weights as initializers of the names and shapes that they have in the file. The graph remembers
 * the checkpoint's settings (`settingsIn`). Throws `CheckpointError`: `unknown-architecture` for a model that is not
 * known exactly, `bad-checkpoint` for settings and weights that do not fit each other.
 *
 * @example
 * const training = prepareTraining(graphOf(checkpoint), { loss: { kind: 'cross-entropy' }, trains, text: {} });
 */
export const graphOf = (checkpoint: Checkpoint): Model =>
  remembering(buildDecoder(checkpoint, decoderIn(checkpoint), { texts: 'whole' }), checkpoint);

/**
 * The same for a checkpoint from `classifierOf`: inputs `input_ids` and `attention_mask` (int64 [batch, tokens]), output
 * `logits` (float32 [batch, classes]). That of an image model has the input `images`.
 */
export const classifierGraphOf = (checkpoint: Checkpoint): Model =>
  remembering((checkpoint.preprocessor ? buildImageClassifier : buildClassifier)(checkpoint), checkpoint);

/** Whether `classifierGraphOf` made the graph of a text encoder. */
export const isEncoderGraph = (model: Model): boolean => isEncoder(rememberedIn(model)?.config ?? {});

/**
 * The same for texts that go on: what was read once is remembered as keys and values. Inputs and outputs are those that
 * programs around `transformers` know: `input_ids`, `attention_mask`, `position_ids`, `past_key_values.N.key` and
 * `.value` → `logits`, `present.N.key` and `.value`. Adapters are inputs, too (`adapterInputs`). Throws as `graphOf`,
 * and `unfit` for a model with convolution layers, or with head sizes by layer.
 */
export const continuingGraphOf = (checkpoint: Checkpoint): Model =>
  buildDecoder(checkpoint, decoderIn(checkpoint), { texts: 'continued' });

/**
 * The same for a caller that keeps keys and values in buffers with room for more (`graphs/kept-texts.ts` has inputs and
 * outputs). The input `predictions` (int64 [1]) is the number of last tokens that get logits. A part's weights are inputs.
 * Throws as `graphOf`.
 */
export const keepingGraphOf = (checkpoint: Checkpoint, use: Omit<DecoderUse, 'texts'> = {}): Model =>
  buildDecoder(checkpoint, decoderIn(checkpoint), { ...use, texts: 'kept' });
