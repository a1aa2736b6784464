/**
 * Reads the text of a first round of one step and one sample. There a delta says the squares of that step's gradient, as
 * means of the rows and columns of each matrix:
 *
 * - The embedding's rows are 0 but for tokens that were read.
 * - The output head's columns say how often each token was predicted, since a fresh model is as wrong about all.
 * - The row of a token that was read once is as long as the row of its position.
 *
 * That leaves some orders. The observer computes the gradient of one after another, and keeps the one that is most like
 * what was said.
 */
import type { Observer } from './observer.ts';

const [table, positions, head] = ['embedding.token', 'embedding.position', 'head.weight'] as const;
/** Beside it a number counts as 0. */
const least = 1e-14;
/** Of the largest column of the head, what a token that was predicted has at least. */
const predictedShare = 0.01;

type Numbers = readonly number[] | Float32Array;

/** Indices, the largest value first. */
const ranked = (values: Float32Array): number[] =>
  [...values.keys()].toSorted((a, b) => (values[b] as number) - (values[a] as number));

/** How often each token was predicted, by the columns of the head. */
function countPredicted(columns: Float32Array): Map<number, number> {
  const order = ranked(columns);
  const most = columns[order[0] as number] as number;
  const predicted = order.filter((token) => (columns[token] as number) > predictedShare * most);
  const once = columns[predicted.at(-1) as number] as number;
  return new Map(predicted.map((token) => [token, Math.round((columns[token] as number) / once)]));
}

/** Puts each token where the row is most like its own, those that come once before the others. */
function placeTokens(tokens: readonly number[], rows: Numbers, places: Numbers, text: Uint32Array): void {
  const free = new Set(Array.from(text.keys()).slice(0, -1));
  for (const token of tokens) {
    const distance = (place: number): number => Math.abs((places[place] as number) - (rows[token] as number));
    if (free.size === 0) return;
    const place = [...free].reduce((best, each) => (distance(each) < distance(best) ? each : best));
    text[place] = token;
    free.delete(place);
  }
  for (const place of free) text[place] = tokens.at(-1) as number;
}

/** `context` tokens and the one that follows them. Gradients are computed at most `triesMax` times. */
export async function reconstruct(
  said: Float32Array,
  theta: Float32Array,
  observer: Observer,
  { context, triesMax }: { readonly context: number; readonly triesMax: number },
): Promise<Uint32Array> {
  const { rows } = observer.momentsOf(said, table);
  const places = observer.momentsOf(said, positions).rows;
  const predicted = countPredicted(observer.momentsOf(said, head).columns);
  const read = ranked(rows).filter((token) => (rows[token] as number) > 0);
  const countOf = (token: number): number => predicted.get(token) ?? 1;
  const inOrder = read.toSorted((a, b) => countOf(a) - countOf(b));
  let text = new Uint32Array(context + 1);
  placeTokens(
    inOrder.flatMap((token) => Array<number>(countOf(token)).fill(token)),
    rows,
    places,
    text,
  );
  text[context] = [...predicted.keys()].find((token) => !read.includes(token)) ?? 0;

  const wanted = said.map((value) => Math.log(value + least));
  let tries = 0;
  async function mismatchOf(proposed: Uint32Array): Promise<number> {
    tries++;
    const own = observer.firstMoments(await observer.gradient(theta, proposed));
    let sum = 0;
    for (let at = 0; at < own.length; at++)
      sum += (Math.log((own[at] as number) + least) - (wanted[at] as number)) ** 2;
    return sum;
  }
  const mayChange = (a: number, b: number): boolean =>
    text[a] !== text[b] &&
    (places[a] === places[b] || countOf(text[a] as number) > 1 || countOf(text[b] as number) > 1);

  let mismatch = await mismatchOf(text);
  for (let isBetter = true; isBetter;) {
    isBetter = false;
    for (let a = 0; a < context; a++)
      for (let b = a + 1; b < context; b++) {
        if (!mayChange(a, b) || tries >= triesMax) continue;
        const swapped = text.slice();
        [swapped[a], swapped[b]] = [text[b] as number, text[a] as number];
        const found = await mismatchOf(swapped);
        if (found >= mismatch) continue;
        [text, mismatch] = [swapped, found];
        isBetter = true;
      }
  }
  return text;
}
