import { createRandom, EngineError } from '@murmuration/base';
import { encodePrompt, type Tokenizer } from '@murmuration/tokenizer';
import type { Job } from '@murmuration/training';
import { generateBytesMax } from './defaults.ts';

export interface GenerationOptions {
  /** The text ends with the token that reaches so many. */
  readonly bytes: number;
  readonly temperature: number;
  readonly seed: string;
}

/**
 * Draws a token of text by its logits: the likeliest at temperature 0, else in proportion to exp(logit ÷ temperature).
 * Special tokens are never drawn. Throws `EngineError` `not-finite` where no logit is a number.
 */
export function drawToken(
  logits: ArrayLike<number>,
  tokenizer: Pick<Tokenizer, 'isText'>,
  temperature: number,
  unit: number,
): number {
  const candidates = Array.from(logits, (logit, token) =>
    tokenizer.isText(token) ? logit : Number.NEGATIVE_INFINITY,
  );
  const highest = candidates.reduce((high, logit) => Math.max(high, logit), Number.NEGATIVE_INFINITY);
  if (!Number.isFinite(highest))
    throw new EngineError(
      `Cannot generate text: the logits are not finite (the maximum is ${highest}). Training may have diverged.`,
      {
        code: 'not-finite',
      },
    );
  if (temperature === 0) return candidates.indexOf(highest);
  const weights = candidates.map((logit) => Math.exp((logit - highest) / temperature));
  let left = unit * weights.reduce((sum, weight) => sum + weight, 0);
  for (let token = 0; token < weights.length; token++) {
    left -= weights[token] as number;
    if (left < 0) return token;
  }
  return candidates.indexOf(highest);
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

/** Continues a prompt, one token per slice, from the last `context` tokens. The result is the continuation alone. */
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
      const vocabulary = logits.length / window.length;
      tokens.push(drawToken(logits.subarray(-vocabulary), tokenizer, options.temperature, random.unit()));
      return false;
    },
    result: written,
  };
}
