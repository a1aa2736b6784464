import type { TextTaker } from '@murmuration/documents';
import type { Tokenizer } from '@murmuration/tokenizer';
import { noColumns, TextWriter } from './text-writer.ts';

/** Tells of each file how many tokens a peer would train on, and keeps none of them. */
export function countTokens(tokenizer: Tokenizer): TextTaker {
  const writer = new TextWriter({
    columns: noColumns,
    tokenizer,
    seed: '',
    threshold: 0,
    learnsAll: false,
    heldOutBytes: () => 0,
  });
  return {
    recall: () => undefined,
    take: (piece) => writer.take(piece),
    keep: () => writer.finish().tokens,
    drop: () => writer.reset(),
  };
}
