import { MiB } from '@murmuration/base';

/**
 * Largest header of a file of weights: that of 262,144 tokens takes 7 MB. Reference: `safetensors` refuses more than
 * 100 MB.
 */
export const headerBytesMax: number = 100 * MiB;

/** Largest config.json or list of shards: 100,000 weights with their names take 10 MB. */
export const jsonBytesMax: number = 32 * MiB;

/** Bytes of a weight that are in memory at a time beside its values. */
export const stretchBytes: number = 1 * MiB;

/** Files of weights are no larger, unless one weight is: so many web servers and file systems take them. */
export const weightsBytesMax: number = 5_000_000_000;

/** Entries of one level that are listed in another program's folder of models. */
export const listedEntriesMax = 2_000;

/** A model's card or licence beyond it is not read. */
export const cardBytesMax: number = 1 * MiB;

/** An ONNX file with its weights inside is no larger: protobuf ends at 2 GiB. */
export const onnxBytesMax: number = 2_000_000_000;

/** Weights that a lazy graph keeps as float32. Founding reads the others twice, in pieces. */
export const keptWeightsBytesMax: number = 64 * MiB;

/** Standard deviation of a new classification head's weights: BERT's `initializer_range`. */
export const headDeviation = 0.02;

/**
 * A token is untrained if another row of the head is this near to its own, as a share of its norm. Measured for
 * `<|im_end|>`: 0.014 in SmolLM2-135M, and 0.136 in its Instruct model.
 */
export const untrainedDistanceMax = 0.05;

/** The settings and tokenizer of a model without a graph. Gemma's take 38 MiB; peers download a graph of up to 64. */
export const carriedBytesMax: number = 48 * MiB;
