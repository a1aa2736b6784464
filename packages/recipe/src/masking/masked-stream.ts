/**
 * Training text that a model learns from without learning it by heart. Repeated text counts once (Lee et al. 2022), and
 * the goldfish loss (Hans et al. 2024) never predicts a fixed share of the rest. Masked tokens are still read as context.
 * In running text that mask follows from the last few words alone, so peers who share a passage mask it alike.
 */
import type { Tokenizer } from '@murmuration/tokenizer';
import { AnswerMasks, type Masks, masked } from './answer-masks.ts';
import { pieceTokens, shingle } from './defaults.ts';
import { createSeen, repeatsIn, type Seen } from './repeats.ts';
import { createSpeller, drawOf, hashOfLetters, type Spelled, shingleAt } from './shingles.ts';
import { type TokenStream, unlearned } from './token-stream.ts';

export interface MaskedStream extends TokenStream {
  readonly repeatedTokens: number;
  /** Whether some sentences count as class labels, and are learned word for word. */
  readonly learnsRepeats: boolean;
}

interface Piece {
  readonly start: number;
  readonly length: number;
  /** Of running text: so many tokens belong to the piece before. Absent for a conversation. */
  readonly overlap?: number;
}

function* textPieces(start: number, end: number): Generator<Piece> {
  for (let at = start; at < end; at += pieceTokens) {
    const overlap = at > start ? shingle.tokensMax : 0;
    yield { start: at - overlap, length: overlap + Math.min(pieceTokens, end - at), overlap };
  }
}

function* piecesOf(stream: TokenStream): Generator<Piece> {
  let end = 0;
  for (const span of stream.spans?.() ?? []) {
    if (span.kind !== 'conversation') continue;
    yield* textPieces(end, span.start);
    yield span;
    end = span.start + span.length;
  }
  yield* textPieces(end, stream.length);
}

export function maskOfText(spelled: Spelled, seen: Seen, from: number, masks: Masks): Uint8Array {
  const mask = masks.deduplicate ? repeatsIn(spelled, seen, from) : new Uint8Array(spelled.length);
  if (!masks.goldfishEvery) return mask;
  for (let at = from; at < spelled.length; at++) {
    const last = spelled.slice(...shingleAt(spelled, at, -1));
    if (spelled[at] && masks.goldfishEvery * drawOf(hashOfLetters(last) + last.length) < 1)
      mask[at] ||= masked.goldfish;
  }
  return mask;
}

/** Reads the stream, and keeps one bit for each token. Nothing if all masks are off. */
export function maskedStream(
  stream: TokenStream,
  tokenizer: Tokenizer,
  masks: Masks,
  labels: ReadonlySet<number> = new Set(),
): MaskedStream | undefined {
  if (!masks.goldfishEvery && !masks.newWordEvery && !masks.deduplicate) return undefined;
  const bits = new Uint8Array(Math.ceil(stream.length / 8));
  const byteAt = (at: number): number => bits[Math.floor(at / 8)] as number;
  const [spell, seen] = [createSpeller(tokenizer), createSeen(stream.length)];
  const answers = new AnswerMasks(stream.length, masks, labels);
  let repeatedTokens = 0;
  for (const { start, length, overlap } of piecesOf(stream)) {
    const tokens = new Uint32Array(length);
    stream.read(start, tokens);
    const mask =
      overlap === undefined
        ? answers.maskOf(tokens, spell)
        : maskOfText(Array.from(tokens, spell), seen, overlap, masks);
    mask.forEach((reason, index) => {
      const at = start + index;
      if (reason) bits[Math.floor(at / 8)] = byteAt(at) | (1 << (at % 8));
      if (reason === masked.repeat) repeatedTokens++;
    });
  }
  if (labels.size === 0 && answers.labels.size > 0)
    return maskedStream(stream, tokenizer, masks, answers.labels);
  return {
    ...stream,
    repeatedTokens,
    learnsRepeats: labels.size > 0,
    read(start, target) {
      stream.read(start, target);
      target.forEach((token, index) => {
        if (byteAt(start + index) & (1 << ((start + index) % 8))) target[index] = token | unlearned;
      });
    },
  };
}
