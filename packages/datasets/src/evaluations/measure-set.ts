/** Measures a model on a set: always the same passes in the same order, with nothing drawn. */
import { encodePrompt } from '@murmuration/tokenizer';
import { bitsPerByteMax } from './defaults.ts';
import type { EvaluationSet, PromptItem, Question, TextItem } from './evaluation-set.ts';
import { beginningOf, type MeasuredModel } from './measured-model.ts';
import { createPattern } from './patterns.ts';
import { isSpaceless } from './spaceless-scripts.ts';
import { surprises } from './surprise.ts';

/** Results are whole numbers of these. */
export const millionths = 1_000_000;

export interface SetResult {
  /** In millionths: bits per byte for text, accuracy for questions and prompts. */
  readonly value: number;
  /** How many texts, questions or prompts. */
  readonly items: number;
}

/** Each `yield` is after one pass through the model. */
type Passes<Result> = AsyncGenerator<void, Result, void>;

const bytesOf = (text: string): number => new TextEncoder().encode(text).length;

async function* natsOf(
  model: MeasuredModel,
  tokens: readonly number[],
  how: { readonly from: number; readonly fresh: number },
): Passes<number> {
  let nats = 0;
  for await (const more of surprises(model, tokens, how)) {
    nats += more;
    yield;
  }
  return nats;
}

/** Bits per byte of all texts together, each token predicted once. */
async function* measureTexts(model: MeasuredModel, items: readonly TextItem[]): Passes<number> {
  const { tokenizer, context } = model;
  const beginning = beginningOf(tokenizer);
  let [nats, bytes] = [0, 0];
  for (const { text } of items) {
    const tokens = [...beginning, ...tokenizer.encode(text)];
    // Without a token before it, the first one is not predicted.
    const from = Math.max(beginning.length, 1);
    nats += yield* natsOf(model, tokens, { from, fresh: context });
    bytes += bytesOf(text);
  }
  const bits = nats / Math.LN2 / bytes;
  return Number.isFinite(bits) ? Math.min(bits, bitsPerByteMax) : bitsPerByteMax;
}

/** An answer stands behind a space, unless there is one, or the script has none. */
export function joined(query: string, choice: string): string {
  const isSpaced = query === '' || /\s$/.test(query) || /^\s/.test(choice);
  const hasNone = isSpaceless(Array.from(query).at(-1)) && isSpaceless(Array.from(choice)[0]);
  return isSpaced || hasNone ? query + choice : `${query} ${choice}`;
}

/** Whether the right choice is the likeliest one, by nats per byte. Of equals the first is. */
async function* isRight(model: MeasuredModel, { query, choices, gold }: Question): Passes<boolean> {
  const { tokenizer, context } = model;
  const beginning = beginningOf(tokenizer);
  const before = tokenizer.encode(query.trimEnd()).length;
  let [best, least] = [-1, Number.POSITIVE_INFINITY];
  for (const [index, choice] of choices.entries()) {
    const tokens = [...beginning, ...tokenizer.encode(joined(query, choice))];
    const from = Math.max(1, Math.min(beginning.length + before, tokens.length - 1));
    const nats = yield* natsOf(model, tokens, { from, fresh: Math.ceil(context / 2) });
    const each = nats / bytesOf(choice);
    if (each < least) [best, least] = [index, each];
  }
  return best === gold;
}

/** The likeliest token of text, or the end of the text; of equals the first. */
function likeliest(logits: Float32Array, tokenizer: MeasuredModel['tokenizer']): number {
  let best = -1;
  for (let token = 0; token < logits.length; token++)
    if (!((logits[token] as number) <= (logits[best] ?? Number.NEGATIVE_INFINITY)))
      if (token === tokenizer.end || tokenizer.isText(token)) best = token;
  return best;
}

async function lastLogits(model: MeasuredModel, window: readonly number[]): Promise<Float32Array> {
  const logits = await model.logits(BigInt64Array.from(window, BigInt));
  return logits.subarray(-logits.length / window.length);
}

/** Whether the greedy continuation of a prompt fits its patterns. A model that gives no numbers keeps to nothing. */
export async function* keepsTo(
  { tokenizer, context }: Omit<MeasuredModel, 'logits'>,
  nextLogits: (window: readonly number[]) => Promise<Float32Array>,
  { prompt, must, mustNot, bytes }: PromptItem,
): Passes<boolean> {
  const tokens = encodePrompt(tokenizer, prompt);
  const promptLength = tokens.length;
  let written = '';
  while (tokens.length - promptLength < bytes && bytesOf(written) < bytes) {
    const last = await nextLogits(tokens.slice(-context));
    const next = likeliest(last, tokenizer);
    yield;
    if (!Number.isFinite(last[next])) return false;
    if (next === tokenizer.end) break;
    tokens.push(next);
    written = tokenizer.decode(tokens.slice(promptLength));
  }
  const has = (pattern: string): boolean => createPattern(pattern).isIn(written);
  return must.every(has) && !mustNot.some(has);
}

async function* shareOf<Item>(
  items: readonly Item[],
  passes: (item: Item) => Passes<boolean>,
): Passes<number> {
  let right = 0;
  for (const item of items) if (yield* passes(item)) right++;
  return right / items.length;
}

function measured(model: MeasuredModel, set: EvaluationSet): Passes<number> {
  switch (set.kind) {
    case 'text':
      return measureTexts(model, set.items);
    case 'choices':
      return shareOf(set.items, (item) => isRight(model, item));
    case 'prompts':
      return shareOf(set.items, (item) => keepsTo(model, (window) => lastLogits(model, window), item));
    default:
      return set satisfies never;
  }
}

export async function* measureSet(model: MeasuredModel, set: EvaluationSet): Passes<SetResult> {
  const value = yield* measured(model, set);
  return { value: Math.round(value * millionths), items: set.items.length };
}
