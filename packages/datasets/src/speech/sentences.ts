/** Which transcripts count as the same sentence, and the side of the validation split that a sentence is on. */
import { heldOutShare } from '../defaults.ts';
import { createDraw } from '../split/split.ts';
import type { Clip } from './find-clips.ts';

/** Lower case, without punctuation. Combining marks stay: they are the vowels and tones of many scripts. */
export const plainText = (text: string): string =>
  text.toLowerCase().normalize().replace(/\p{P}/gu, '').replace(/\s+/g, ' ').trim();

/**
 * A hash of its text puts a tenth of the sentences into the validation split, and at least one. That is in the hash's order, so
 * any beginning of it is a sample. The clips of a test set are on neither side.
 */
export function splitClips<Given extends Clip>(
  clips: readonly Given[],
  seed: string,
): Readonly<Record<'training' | 'heldOut', readonly Given[]>> {
  const drawOf = createDraw(seed);
  const drawn = clips
    .filter(({ isTest }) => !isTest)
    .map((clip) => {
      const bytes = new TextEncoder().encode(plainText(clip.text));
      return { clip, draw: drawOf(bytes, 0, bytes.length) };
    })
    .sort((one, other) => one.draw - other.draw);
  const bound = Math.max(heldOutShare, drawn[0]?.draw ?? 0);
  const side = (isHeld: boolean): Given[] =>
    drawn.flatMap(({ clip, draw }) => (draw <= bound === isHeld ? [clip] : []));
  return { training: side(false), heldOut: side(true) };
}
