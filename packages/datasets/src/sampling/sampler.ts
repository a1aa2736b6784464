import { createPermutation, createRandom } from '@murmuration/base';
import { type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import { DataError } from '../errors.ts';
import { learnedLength, planSamples, type SamplePlan } from './sample-plan.ts';

/** Shape and order of the samples. */
export interface SamplerOptions {
  /** Tokens per sample, at most. */
  readonly context: number;
  /** Tokens per window of running text, if fewer than `context`. Applies only with `ignored`, which pads their rows. */
  readonly windowMax?: number | undefined;
  /** Samples per `fill`. */
  readonly batch: number;
  readonly seed: string;
  /** Where an earlier sampler of the same options stopped; 0 by default. */
  readonly position?: number;
  /** Stands among the targets for a token that is never predicted; unless given, all are. */
  readonly ignored?: number | undefined;
  /** `planSamples` of the same stream and options, if the caller has it already. */
  readonly plan?: SamplePlan | undefined;
}

/** Gives samples without end, in the order that its seed decides. */
export interface Sampler {
  /** Samples given so far: all that must be kept to go on after a restart. */
  readonly position: number;
  /** Samples in one pass over the stream. */
  readonly windows: number;
  /** Their input tokens, without padding. */
  readonly tokens: number;
  /** The next `batch` samples, each at its own length: at most context + 1 tokens, of which the last is predicted. */
  sequences(): Uint32Array[];
  /** Writes them instead, one per row, into arrays of batch × context; `targets` are the tokens that follow. */
  fill(tokens: BigInt64Array, targets: BigInt64Array): void;
}

/** All of a token but `unlearned`. */
const tokenBits = unlearned - 1;

/** The low halves of int64 values, and their high ones: four times as fast as to make a BigInt of each. */
const halvesOf = (array: BigInt64Array): Int32Array =>
  new Int32Array(array.buffer, array.byteOffset, 2 * array.length);

/** Arrays with a row of `columns` for each sample. */
interface TokenRows {
  readonly tokens: BigInt64Array;
  readonly targets: BigInt64Array;
  readonly columns: number;
  readonly ignored: number | undefined;
}

/** Writes one sequence per row, and pads the rest with `ignored` targets. Returns how many targets are predicted. */
export function writeRows(
  sequences: readonly Uint32Array[],
  { tokens, targets, columns, ignored }: TokenRows,
): number {
  const inputs = halvesOf(tokens.fill(0n));
  const outputs = halvesOf(targets.fill(BigInt(ignored ?? 0)));
  let predicted = 0;
  for (const [row, sequence] of sequences.entries())
    for (let i = 0; i + 1 < sequence.length; i++) {
      const place = 2 * (row * columns + i);
      const next = sequence[i + 1] as number;
      const isIgnored = next >= unlearned && ignored !== undefined;
      const target = isIgnored ? ignored : next & tokenBits;
      if (!isIgnored) predicted++;
      inputs[place] = (sequence[i] as number) & tokenBits;
      inputs[place + 1] = 0;
      outputs[place] = target;
      outputs[place + 1] = target < 0 ? -1 : 0;
    }
  return predicted;
}

/** Throws `DataError` `bad-input` unless it is an integer ≥ 0. */
export function startOf({ position = 0 }: Pick<SamplerOptions, 'position'>): number {
  if (Number.isSafeInteger(position) && position >= 0) return position;
  throw new DataError(`position: expected an integer ≥ 0, got ${position}`, { code: 'bad-input', position });
}

/** Throws `DataError` `bad-input` unless each of `values` is an integer ≥ 1. */
export function checkShape(values: Readonly<Record<string, number>>): void {
  for (const [name, value] of Object.entries(values))
    if (!Number.isSafeInteger(value) || value < 1)
      throw new DataError(`${name}: expected a positive integer, got ${value}`, {
        code: 'bad-input',
        name,
        value,
      });
}

/** Text of at most `context` tokens as one sample; repeated until it fills a row, where rows cannot be padded. */
function shortText(text: SamplePlan['text'], { context, ignored }: SamplerOptions): Uint32Array {
  const tokens = new Uint32Array(text.length);
  text.read(0, tokens);
  if (ignored !== undefined) return tokens;
  return Uint32Array.from({ length: context + 1 }, (_, at) => tokens[at % tokens.length] as number);
}

/**
 * Samples in an order that the seed decides, shuffled anew for each pass: each span of the stream alone, and its running
 * text in windows of `context` tokens. Each pass starts these at another offset, so that it shows no token twice and
 * leaves out less than two windows at the ends. A window without a token to predict is passed over. Where the sampler
 * stands is one number. Throws `DataError` `too-little-text` when the stream makes no sample, `bad-input`.
 */
export function createSampler(stream: TokenStream, options: SamplerOptions): Sampler {
  const { context, batch, seed, ignored } = options;
  checkShape({ context, batch });
  let position = startOf(options);
  const { starts, lengths, text } = options.plan ?? planSamples(stream, options);
  const window = Math.min(context, (ignored !== undefined && options.windowMax) || context);
  const spare = Math.min(window, text.length - window);
  const textWindows = spare < 1 ? Number(text.length > 1) : Math.floor((text.length - spare) / window);
  const windows = textWindows + starts.length;
  if (windows === 0)
    throw new DataError(`no training sample fits the context of ${context} tokens.`, {
      code: 'too-little-text',
      tokens: stream.length,
      context,
    });
  const random = createRandom(seed);
  let pass = -1;
  let offset = 0;
  let placeOf = (index: number): number => index;

  function readNext(): Uint32Array {
    const wanted = Math.floor(position / windows);
    if (wanted !== pass) {
      pass = wanted;
      offset = random.fork(`pass ${pass}`).below(Math.max(1, spare));
      placeOf = createPermutation(windows, `${seed}/pass ${pass}`);
    }
    const place = placeOf(position++ % windows);
    if (place < textWindows && spare < 1) return shortText(text, options);
    const sample = new Uint32Array(
      place < textWindows ? window + 1 : (lengths[place - textWindows] as number),
    );
    if (place < textWindows) text.read(offset + place * window, sample);
    else stream.read(starts[place - textWindows] as number, sample);
    return sample;
  }

  function next(): Uint32Array {
    // Each pass has another order, so only twice its length is sure to include a whole one.
    for (let tries = 0; tries < 2 * windows; tries++) {
      const sample = readNext();
      if (ignored === undefined) return sample.map((token) => token & tokenBits);
      const length = learnedLength(sample);
      if (length > 0) return sample.subarray(0, length);
    }
    throw new DataError('nothing to train on: every token is masked from the loss.', {
      code: 'too-little-text',
      tokens: stream.length,
    });
  }

  const sequences = (): Uint32Array[] => Array.from({ length: batch }, next);
  return {
    get position() {
      return position;
    },
    windows,
    tokens: lengths.reduce(
      (sum, length) => sum + length - 1,
      textWindows * Math.min(window, text.length - 1),
    ),
    sequences,
    fill(tokens, targets) {
      if (tokens.length !== batch * context || targets.length !== batch * context)
        throw new DataError(
          `fill: expected arrays of ${batch} × ${context} tokens, got ${tokens.length} and ${targets.length}`,
          { code: 'bad-input', tokens: tokens.length, targets: targets.length },
        );
      writeRows(sequences(), { tokens, targets, columns: context, ignored });
    },
  };
}
