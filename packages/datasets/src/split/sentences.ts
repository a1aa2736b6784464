/** Where little text is cut: a segment of some KiB may be a third of it. */
import { sentenceBytesMax, sentenceBytesMin } from '../defaults.ts';

/** Not after "Dr." or "J.", and not after a question, which stays with its answer. */
const fullStop = /(?<!\b[A-Z][a-z]{0,2})[.!]["')\]]* +(?=[^a-z\s])/;
/** `。` and `।` in UTF-8. */
const otherStops = /(?:\xe3\x80\x82|\xe0\xa5\xa4) *(?!\s)/;
const ends = new RegExp(`${fullStop.source}|${otherStops.source}|\\n+`, 'g');

/** Whether a line break is within a sentence, as in wrapped prose, or between a question and its answer. */
function isWithin(before: string, after: string): boolean {
  if (/[?:,;]\s*$/.test(before)) return true;
  return !/(?:[.!]\s*|\n\n)$/.test(before) && /[a-z\t ]/.test(after);
}

/** The ends of the sentences, or lines, of a segment of text, rising; the last is its length. */
export function cutSentences(bytes: Uint8Array): number[] {
  // One character for each byte, so that places in the string are places in the text.
  const text = Buffer.from(bytes).toString('latin1');
  const cuts: number[] = [];
  let start = 0;
  for (const { 0: mark, index } of text.matchAll(ends)) {
    const end = index + mark.length;
    if (end - start < sentenceBytesMin || end === text.length) continue;
    const isLong = end - start >= sentenceBytesMax;
    if (mark.endsWith('\n') && !isLong && isWithin(text.slice(start, end), text.charAt(end))) continue;
    cuts.push(end);
    start = end;
  }
  return [...cuts, bytes.length];
}
