/**
 * Sequence packing: padded rows of tokens become passes without padding. The tokens of a pass form a prefix tree, so that
 * a prefix that samples share, such as a system prompt, is computed once. A token attends to its ancestors only, which
 * gives exactly what its own row gives.
 */
import type { Inputs, InputValues } from '@murmuration/datasets';

/** A row up to the last token whose target counts. */
export interface Sequence {
  readonly row: number;
  readonly tokens: BigInt64Array;
  readonly targets: BigInt64Array;
  /** How many targets count. */
  readonly counted: number;
}

/** What one run of a packed model computes. */
export interface Pass {
  /** `tokens`, `positions`, `visible`, `predicting` and `targets`. */
  readonly inputs: Inputs;
  readonly tokens: number;
  /** In the order of `targets`. */
  readonly sequences: readonly Sequence[];
  /** How many targets its loss is the mean of. */
  readonly counted: number;
}

/** The rows of `tokens` and `targets` [batch, context] that have a target which counts. */
export function sequencesIn(inputs: Inputs, ignored: number): readonly Sequence[] {
  const { shape, data } = inputs.tokens as InputValues;
  const [rows = 0, columns = 0] = shape;
  const [tokens, targets] = [data as BigInt64Array, inputs.targets?.data as BigInt64Array];
  const skipped = BigInt(ignored);
  return Array.from({ length: rows }, (_, row) => {
    const start = row * columns;
    const end =
      start + 1 + targets.subarray(start, start + columns).findLastIndex((each) => each !== skipped);
    const own = targets.subarray(start, end);
    return {
      row,
      tokens: tokens.subarray(start, end),
      targets: own,
      counted: own.filter((each) => each !== skipped).length,
    };
  }).filter(({ tokens }) => tokens.length > 0);
}

export function sharedLength({ tokens }: Sequence, other: Sequence | undefined): number {
  const first = tokens.findIndex((token, index) => token !== other?.tokens[index]);
  return first < 0 ? tokens.length : first;
}

function byTokens(left: Sequence, right: Sequence): number {
  const at = sharedLength(left, right);
  return Number((left.tokens[at] ?? -1n) - (right.tokens[at] ?? -1n));
}

/** Tokens that each of sorted sequences adds to those before it. */
const addedBy = (sequences: readonly Sequence[]): readonly number[] =>
  sequences.map((each, index) => each.tokens.length - sharedLength(each, sequences[index - 1]));

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** How many targets count in all. */
export const countedIn = (sequences: readonly Sequence[]): number =>
  sum(sequences.map(({ counted }) => counted));

export const tokensIn = (sequences: readonly Sequence[]): number =>
  sum(sequences.map(({ tokens }) => tokens.length));

/** Groups of neighbours of about equal size. Only a single sequence may have more than `tokensMax` tokens or targets. */
function groupsOf(sorted: readonly Sequence[], tokensMax: number): readonly (readonly Sequence[])[] {
  const added = addedBy(sorted);
  const even = sum(added) / Math.ceil(sum(added) / tokensMax);
  const groups: Sequence[][] = [];
  let [tokens, targets] = [Number.POSITIVE_INFINITY, 0];
  for (const [index, sequence] of sorted.entries()) {
    const grown = tokens + (added[index] as number);
    const fits = tokens < even && Math.max(grown, targets + sequence.counted) <= tokensMax;
    if (fits) groups.at(-1)?.push(sequence);
    else groups.push([sequence]);
    tokens = fits ? grown : sequence.tokens.length;
    targets = (fits ? targets : 0) + sequence.counted;
  }
  return groups;
}

const integers = (values: readonly (number | bigint)[], shape: readonly number[]): InputValues => ({
  type: 'int64',
  shape,
  data: BigInt64Array.from(values, BigInt),
});

function pack(group: readonly Sequence[], skipped: bigint): Pass {
  const added = addedBy(group);
  const count = sum(added);
  const visible = new Uint8Array(count * count);
  const tokens: bigint[] = [];
  const positions: number[] = [];
  const predicting: number[] = [];
  const targets: bigint[] = [];
  /** Where the tokens of the current sequence are in the pass. */
  const path: number[] = [];
  for (const [index, sequence] of group.entries()) {
    path.length = sequence.tokens.length - (added[index] as number);
    for (const token of sequence.tokens.subarray(path.length)) {
      const [at, parent] = [tokens.length, path.at(-1)];
      if (parent !== undefined) visible.copyWithin(at * count, parent * count, parent * count + at);
      visible[at * count + at] = 1;
      tokens.push(token);
      positions.push(path.length);
      path.push(at);
    }
    for (const [position, target] of sequence.targets.entries()) {
      if (target === skipped) continue;
      predicting.push(path[position] as number);
      targets.push(target);
    }
  }
  return {
    tokens: count,
    sequences: group,
    counted: targets.length,
    inputs: {
      tokens: integers(tokens, [1, count]),
      positions: integers(positions, [count]),
      visible: { type: 'bool', shape: [count, count], data: visible },
      predicting: integers(predicting, [targets.length]),
      targets: integers(targets, [1, targets.length]),
    },
  };
}

/** Passes of at most `tokensMax` tokens, or of one longer sequence. */
export function* passesOf(
  sequences: readonly Sequence[],
  ignored: number,
  tokensMax: number,
): Generator<Pass> {
  const skipped = BigInt(ignored);
  for (const group of groupsOf(sequences.toSorted(byTokens), tokensMax)) yield pack(group, skipped);
}

/** One sequence as `tokens` and `targets` [1, context]. */
export function paddedRow({ tokens, targets }: Sequence, ignored: number, context: number): Inputs {
  const padded = (values: BigInt64Array, padding: number): InputValues =>
    integers(
      Array.from({ length: context }, (_, index) => values[index] ?? padding),
      [1, context],
    );
  return { tokens: padded(tokens, 0), targets: padded(targets, ignored) };
}
