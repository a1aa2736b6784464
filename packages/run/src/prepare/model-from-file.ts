/** A run around an ONNX file: its graph made ready to train, and the sizes of a step that go with it. */

import { createLayout, runDefaults, type SampleKind, sampleKinds } from '@murmuration/base';
import {
  classesOf,
  frozenOf,
  type LossSettings,
  parametersOf,
  prepareTraining,
  replaceHead,
  storeWeights,
  type Tie,
  type TrainingRequest,
} from '@murmuration/graph';
import {
  contextIn,
  isCheckpoint,
  openCheckpoint,
  readModelHeader,
  withTrainedStop,
} from '@murmuration/models';
import type { RunModel } from '@murmuration/peer';
import { specialTokensMetadata } from '@murmuration/tokenizer';
import { checkTextSizes } from './check-text-sizes.ts';
import { classNamesFor } from './file-classes.ts';
import { checkModelSize } from './model-size.ts';
import { switchThinking } from './tokenizer-at.ts';

/** The options of `modelFromFile`. */
export interface FileModelOptions extends Partial<TrainingRequest> {
  readonly file: string;
  /** The kind of training data; by default text if `text` is set, otherwise arrays. */
  readonly samples?: SampleKind | undefined;
  /** Of text: `bytes`, or the path of the model's `tokenizer.json` or of its folder. A foreign vocabulary needs it. */
  readonly tokenizer?: string | undefined;
  /** The default of `enable_thinking` in the chat template; absent: the template's own. */
  readonly thinking?: boolean | undefined;
  /**
   * Samples per micro-batch, and tokens per sample of text; absent: what the file has fixed, or the defaults of runs.
   */
  readonly batch?: number | undefined;
  readonly context?: number | undefined;
  /** Class names by index; absent: those in the file, if an export has written any. */
  readonly classes?: readonly string[] | undefined;
  /** Replaces the last linear layer by a new one for `classes`, where the model ends in one that will train. */
  readonly replacesHead?: boolean | undefined;
  /** Adds an untrained part with this many neurons to each layer of a checkpoint. */
  readonly partNeurons?: number | undefined;
  /** Leaves the weights in the file, for `found` to stream: the model has `onDisk` instead of `parameters` and `frozen`. */
  readonly streams?: boolean | undefined;
  /** Gets the share of a checkpoint's weights that have been read and checked. */
  readonly onProgress?: ((share: number) => void) | undefined;
}

/** The `model` and `batch` to pass to `found`, and the weights that were tied. */
export interface FileModel {
  readonly model: RunModel;
  readonly batch: number;
  readonly tied: readonly Tie[];
  /** The number of classes, for an image or array classifier. */
  readonly classCount?: number;
  /** Present if turns end with the EOS token, because the chat template's own token is untrained. */
  readonly replacesStop?: true;
}

/** The default context length, in tokens. */
export const contextDefault = 128;

/** The target of tokens that are read and not learned, unless the loss names one; PyTorch's default, too. */
const unlearned = -100;

const withUnlearned = (loss: LossSettings): LossSettings =>
  loss.kind === 'cross-entropy' ? { ignoreIndex: unlearned, ...loss } : loss;

/**
 * Loads an ONNX file or a checkpoint and prepares it for training. Throws `RunError` `bad-option` for sizes that the
 * model does not support, `bad-tokenizer` for another model's tokenizer, `model-too-large` before any weight is read,
 * and the errors of reading and preparing the file.
 */
export async function modelFromFile({
  file,
  batch,
  context,
  loss = { kind: 'output' },
  trains = { kind: 'all' },
  samples,
  tokenizer,
  thinking,
  classes,
  replacesHead,
  partNeurons,
  streams = false,
  onProgress,
  ...request
}: FileModelOptions): Promise<FileModel> {
  const { checkTokenizer, readModelWithTokenizer } = await import('@murmuration/training');
  const { nameTokenizer } = await import('@murmuration/peer');
  if (isCheckpoint(file) && !streams)
    await checkModelSize(file, readModelHeader(file), {
      kind: 'training',
      trains,
      frozenBits: request.frozenBits ?? 32,
    });
  const { model: forward, tokenizer: own } = readModelWithTokenizer(
    file,
    request.text ? tokenizer : undefined,
    onProgress,
    partNeurons,
  );
  const source = switchThinking(own, thinking);
  const resized = classes && replacesHead && trains.kind !== 'lora' && replaceHead(forward, classes.length);
  const prepared = prepareTraining(resized || forward, {
    ...request,
    // Samples of their own length need a target that pads them.
    loss: source?.chat === undefined && contextIn(forward) === undefined ? loss : withUnlearned(loss),
    trains,
  });
  if (request.text) checkTokenizer(prepared.model, file, tokenizer, source);
  const [rows, columns] = prepared.model.graph.inputs.find(({ name }) => name === 'tokens')?.shape ?? [];
  const fixed = (size: unknown): number | undefined =>
    request.text && typeof size === 'number' ? size : undefined;
  const sizes = {
    batch: batch ?? fixed(rows) ?? runDefaults.batch,
    context: context ?? fixed(columns) ?? contextDefault,
  };
  if (request.text) checkTextSizes(prepared.model, sizes);
  const weights = frozenOf(prepared.model);
  const stopping =
    source?.chat && trains.kind !== 'all' && isCheckpoint(file)
      ? withTrainedStop(openCheckpoint(file), source)
      : undefined;
  const data = sampleKinds[samples ?? (request.text ? 'text' : 'arrays')].choose({
    ...sizes,
    ...(source && { tokenizer: nameTokenizer(stopping ?? source) }),
  });
  const classCount =
    data.kind === 'arrays' && loss.kind === 'cross-entropy' ? classesOf(prepared.model)?.count : undefined;
  const names = classNamesFor(forward, classCount, classes);
  const isGiven = parametersOf(prepared.model).some(({ initial }) => initial.kind === 'given');
  const model: RunModel = {
    graph: { ...prepared.model, metadata: { ...prepared.model.metadata, ...specialTokensMetadata(source) } },
    ...(streams
      ? { onDisk: { ...(isGiven && { parameters: prepared.parameterPieces }), frozen: prepared.frozen } }
      : {
          ...(isGiven && { parameters: prepared.parameters }),
          ...(weights.length > 0 && {
            frozen: { values: createLayout(weights).length, blob: storeWeights(weights, prepared.frozen) },
          }),
        }),
    data: names ? { kind: 'arrays', classes: names } : data,
    ...(source && { tokenizer: source.file }),
  };
  return {
    model,
    batch: sizes.batch,
    tied: prepared.tied,
    ...(classCount && { classCount }),
    ...(stopping && { replacesStop: true }),
  };
}
