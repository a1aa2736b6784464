import { type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import { evaluatedSpansMin } from '../defaults.ts';
import { DataError } from '../errors.ts';
import { planSamples, type SamplePlan } from './sample-plan.ts';
import { checkShape, writeRows } from './sampler.ts';

/** Shape of the windows, and how much of the text they cover. */
export interface EvaluationOptions {
  readonly context: number;
  readonly batch: number;
  /** Stop before predicting more bytes of text; all by default. */
  readonly bytesMax?: number | undefined;
  /** As the sampler's. */
  readonly ignored?: number | undefined;
  /** `planSamples` of the stream; for `context` unless given. Of a longer one, conversations are longer than windows. */
  readonly plan?: SamplePlan | undefined;
  /** Whether conversations and passages are padded to [batch, context], for a model that takes no other shape. */
  readonly isPadded?: boolean | undefined;
}

/** Arrays of [rows, columns], row by row. */
export interface EvaluationWindow {
  readonly tokens: BigInt64Array;
  readonly targets: BigInt64Array;
  readonly rows: number;
  readonly columns: number;
  /** How many of the targets are predicted; at least one. */
  readonly predicted: number;
  /** Of the text that they stand for: exact for a whole stream, in proportion to its tokens for a part. */
  readonly bytes: number;
}

/** The sequences of one batch, and how far through their kind they are, from 0 to 1. */
interface Rows {
  readonly sequences: readonly Uint32Array[];
  readonly rows: number;
  readonly columns: number;
  readonly progress: number;
}

function* textRows({ text }: SamplePlan, { context, batch }: EvaluationOptions): Generator<Rows, void> {
  const predictable = text.length - 1;
  for (let start = 0; start < predictable;) {
    const left = predictable - start;
    const rows = Math.max(1, Math.min(batch, Math.floor(left / context)));
    const columns = Math.min(context, left);
    const read = new Uint32Array(rows * columns + 1);
    text.read(start, read);
    const sequences = Array.from({ length: rows }, (_, row) =>
      read.subarray(row * columns, (row + 1) * columns + 1),
    );
    yield { sequences, rows, columns, progress: start / predictable };
    start += rows * columns;
  }
}

function* spanRows(
  stream: TokenStream,
  { starts, lengths }: SamplePlan,
  { context, batch, isPadded }: EvaluationOptions,
): Generator<Rows, void> {
  const rows = isPadded ? batch : 1;
  for (let first = 0; first < starts.length; first += rows) {
    const sequences = starts.slice(first, first + rows).map((start, row) => {
      const sequence = new Uint32Array(lengths[first + row] as number);
      stream.read(start, sequence);
      return sequence;
    });
    const columns = isPadded ? context : (lengths[first] as number) - 1;
    yield { sequences, rows, columns, progress: first / starts.length };
  }
}

/** Both kinds at the same pace, so that any beginning has its share of each. */
function* interleaved(left: Generator<Rows, void>, right: Generator<Rows, void>): Generator<Rows> {
  let other = right.next().value;
  for (const rows of left) {
    for (; other && other.progress < rows.progress; other = right.next().value) yield other;
    yield rows;
  }
  if (other) yield other;
  yield* right;
}

/**
 * Batches that predict every token but the first exactly once. Running text is in order: first batches of [batch,
 * context], then one of fewer rows, then one row that is shorter, as far as there are any. Between them stands each
 * conversation or passage alone, at its own length. With `bytesMax` it ends before the batch that would predict more text
 * bytes, but not before the first, or the first few that have one row. Throws `DataError` `too-little-text`, `bad-input`.
 *
 * Bits per byte of a text: Σ meanLoss · predicted ÷ ln 2 ÷ Σ bytes.
 */
export function* evaluationWindows(
  stream: TokenStream,
  options: EvaluationOptions,
): Generator<EvaluationWindow> {
  const { context, batch, bytesMax = Number.POSITIVE_INFINITY, ignored } = options;
  checkShape({ context, batch });
  if (stream.length < 2 || stream.bytes < 1)
    throw new DataError(`too little text to evaluate on (${stream.bytes} bytes).`, {
      code: 'too-little-text',
      bytes: stream.bytes,
    });
  const plan = options.plan ?? planSamples(stream, options);
  const isLearned = (token: number): boolean => token < unlearned && stream.isText(token);
  const isWhole = plan.conversations.skipped + plan.conversations.truncated === 0;
  const all = interleaved(spanRows(stream, plan, options), textRows(plan, options));
  const batchesMin = plan.starts.length > 0 && !options.isPadded ? evaluatedSpansMin : 1;
  let textTokens = 0;
  let covered = 0;
  for (let next = all.next(), given = 0; !next.done; given++) {
    const { sequences, rows, columns }: Rows = next.value;
    next = all.next();
    for (const sequence of sequences) textTokens += sequence.subarray(1).filter(isLearned).length;
    const reached =
      next.done && isWhole ? stream.bytes : Math.round(stream.bytes * (textTokens / stream.textTokens));
    if (given >= batchesMin && reached > bytesMax) return;
    const tokens = new BigInt64Array(rows * columns);
    const targets = new BigInt64Array(rows * columns);
    const predicted = writeRows(sequences, { tokens, targets, columns, ignored });
    if (predicted > 0) yield { tokens, targets, rows, columns, predicted, bytes: reached - covered };
    covered = reached;
  }
}
