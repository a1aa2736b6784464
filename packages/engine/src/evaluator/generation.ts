import { createRandom, EngineError } from '@murmuration/base';
import { encodePrompt, type Tokenizer } from '@murmuration/tokenizer';
import type { Job } from '@murmuration/training';
import { drawToken, notFinite } from '@murmuration/training';
import { generateBytesMax } from './defaults.ts';

export interface GenerationOptions {
  /** The text ends with the token that reaches so many. */
  readonly bytes: number;
  readonly temperature: number;
  readonly seed: string;
}

const badPrompt = (problem: string): EngineError =>
  new EngineError(`Cannot generate text. Invalid ${problem}.`, { code: 'bad-prompt' });

function checkOptions(prompt: string, { bytes, temperature }: GenerationOptions): void {
  if (!Number.isSafeInteger(bytes) || bytes < 0 || bytes > generateBytesMax)
    throw badPrompt(`bytes: expected an integer from 0 to ${generateBytesMax}, got ${bytes}`);
  if (!(temperature >= 0 && temperature < Number.POSITIVE_INFINITY))
    throw badPrompt(`temperature: expected a number ≥ 0, got ${temperature}`);
  if (prompt.length > generateBytesMax)
    throw badPrompt(`prompt: expected at most ${generateBytesMax} characters, got ${prompt.length}`);
}

/** Bytes of text; what is no UTF-8, and shown as U+FFFD, is at least one. */
const sizeOf = (text: string): number => Buffer.byteLength(text.replaceAll('\ufffd', '?'));

function tokensOf(prompt: string, tokenizer: Tokenizer): number[] {
  const tokens = encodePrompt(tokenizer, prompt);
  if (tokens.length === 0) throw badPrompt('prompt: it is empty');
  return tokens;
}

/**
 * Continues a prompt, one token per slice, and returns the continuation alone. It always reads the last `context` tokens,
 * while `createWriter` drops half of a full window: beyond the context the two give different text for one seed.
 */
export function createGeneration(
  init: {
    /** Logits [tokens, vocabulary] of some tokens, row by row. */
    readonly logits: (tokens: BigInt64Array) => Promise<Float32Array>;
    readonly context: number;
    readonly tokenizer: Tokenizer;
  },
  prompt: string,
  options: GenerationOptions,
): Job & { result(): string } {
  checkOptions(prompt, options);
  const { context, tokenizer } = init;
  const isText = (token: number): boolean => tokenizer.isText(token);
  const random = createRandom(options.seed);
  const tokens = tokensOf(prompt, tokenizer);
  const promptLength = tokens.length;
  /** A token may change what the one before it stands for, so that only the whole is text. */
  const written = (): string => tokenizer.decode(tokens.slice(promptLength));
  return {
    activity: 'evaluation',
    async slice() {
      if (tokens.length - promptLength >= options.bytes || sizeOf(written()) >= options.bytes) return true;
      const window = BigInt64Array.from(tokens.slice(-context), BigInt);
      const logits = await init.logits(window);
      const last = logits.subarray(-logits.length / window.length);
      if (last.some((logit, token) => Number.isNaN(logit) && isText(token))) throw notFinite(Number.NaN);
      tokens.push(drawToken(last, isText, { temperature: options.temperature, topP: 1 }, random.unit()));
      return false;
    },
    result: written,
  };
}
