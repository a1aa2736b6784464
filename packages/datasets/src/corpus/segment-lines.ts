/** What is compared to find held-out data that training repeats: the lines of text, the answers of conversations. */
import { hash } from 'node:crypto';
import type { Turn } from '@murmuration/tokenizer';
import { forEachLineKey } from '../split/split.ts';

export interface Line {
  readonly key: number;
  readonly bytes: number;
}

export function linesOfText(text: Uint8Array): Line[] {
  const lines: Line[] = [];
  forEachLineKey(text, 0, text.length, (key, bytes) => lines.push({ key, bytes }));
  return lines;
}

/** An answer is a repetition only after the same turns: a shared system prompt or a shared answer makes none. */
export function linesOfConversation(turns: readonly Turn[]): Line[] {
  let digest = '';
  return turns.flatMap((turn, index) => {
    const json = JSON.stringify(turn);
    digest = hash('sha256', digest + json);
    const counts = turn.role === 'assistant' || index === turns.length - 1;
    // 52 bits, as many as the key of a line has room for.
    return counts ? [{ key: Number.parseInt(digest.slice(0, 13), 16), bytes: json.length }] : [];
  });
}
