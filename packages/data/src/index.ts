/**
 * Tokens, shards, rows of arrays, the held-out split, and which sample comes next. Pure: bytes come in, nothing is read
 * here.
 *
 * @example
 * const shard = createShard([{ name: 'a.txt', bytes }], { seed: runId });
 * const sampler = createSampler(shard.training, { context: 128, batch: 8, seed: peerId });
 * sampler.fill(tokens, targets); // BigInt64Array of 8 × 128 each
 * for (const window of evaluationWindows(shard.heldOut, { context: 128, batch: 8 })) evaluate(window);
 */

export { countUnits, type UnitCount } from './count-units.ts';
export { heldOutShare, npyHeaderBytesMax } from './defaults.ts';
export { drawUnits } from './draw-units.ts';
export { DataError, type DataErrorCode } from './errors.ts';
export { type EvaluationOptions, type EvaluationWindow, evaluationWindows } from './evaluation.ts';
export {
  type ArrayType,
  type NpyHeader,
  parseNpyDictionary,
  parseNpyHeader,
  type StoredType,
  valueBytes,
} from './npy.ts';
export { type NpyNames, parseNpyNames } from './npy-names.ts';
export { encodePrompt, stopTokensOf } from './prompt-tokens.ts';
export { risingOnce } from './rising-once.ts';
export { risingOrder } from './rising-order.ts';
export {
  createRowSampler,
  type RowSampler,
  type RowSamplerOptions,
  type RowSplit,
  splitRows,
} from './rows.ts';
export {
  type ConversationFit,
  fittingLength,
  lastAtMost,
  learnedLength,
  planSamples,
  type SamplePlan,
} from './sample-plan.ts';
export {
  createSampler,
  type Sampler,
  type SamplerOptions,
  type TokenArray,
  writeRows,
  writeWindow,
} from './sampler.ts';
export { createSegmentCutter, type SegmentCutter } from './segments.ts';
export { cutSentences } from './sentences.ts';
export {
  createShard,
  createTokenStream,
  type Document,
  type Shard,
  type ShardOptions,
  type TokensInMemory,
} from './shard.ts';
export { createDraw, type Draw, type DrawnSegments, forEachLineKey, isKnown, thresholdOf } from './split.ts';
export type {
  ChatSpeakers,
  DroppedRows,
  FileMark,
  ReadFile,
  SkippedRows,
  TextPiece,
  TextTaker,
} from './text-taker.ts';
export { type Span, streamOfTokens, type TokenRecord, type TokenStream, unlearned } from './token-stream.ts';
export {
  byteTokenizer,
  type ConversationPart,
  type TokenIds,
  type Tokenizer,
  type ToolCall,
  type Turn,
} from './tokenizer.ts';
export { isLongNumber, type NoUnit, noUnitInWords, readUnit, unitValueOf } from './unit-value.ts';
