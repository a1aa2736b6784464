/**
 * More text than there is. It is written down from a place in real text, and after some letters from another place that
 * has the same letters before it. So words, their frequencies and the lines' lengths are those of real text, new words
 * come up as in real text, and few lines come twice.
 */
import { createRandom } from '@murmuration/base';

/** What two places have in common: two letters of Hindi, six of English. */
const sharedBytes = 6;
const stretchBytesMax = 60;
const hashBits = 20;

/** For each place of the text another one with the same bytes before it, or itself. */
function linkPlaces(text: Buffer): Uint32Array {
  const links = new Uint32Array(text.length + 1);
  const latest = new Uint32Array(2 ** hashBits).fill(sharedBytes);
  const fourBefore = (place: number): number => text.readUInt32LE(place - sharedBytes);
  const twoBefore = (place: number): number => text.readUInt16LE(place - 2);
  // The first places have none before them: they get the last ones, in the second round.
  for (let round = 0; round < 2; round++)
    for (let place = sharedBytes; place <= text.length; place++) {
      const [four, two] = [fourBefore(place), twoBefore(place)];
      const slot = Math.imul(four ^ (two << 7), 0x9e3779b1) >>> (32 - hashBits);
      const other = latest[slot] as number;
      links[place] = fourBefore(other) === four && twoBefore(other) === two ? other : place;
      latest[slot] = place;
    }
  return links;
}

/** Fills buffers with text that goes on without end, the same for the same seed. */
export function createMoreText(text: Buffer, seed: string): (target: Buffer) => void {
  const links = linkPlaces(text);
  const random = createRandom(seed);
  const anywhere = (): number => sharedBytes + random.below(text.length - sharedBytes);
  let place = text.indexOf('\n', anywhere()) + 1;
  return (target) => {
    for (let at = 0; at < target.length;) {
      const end = Math.min(
        place + 1 + random.below(stretchBytesMax),
        text.length,
        place + target.length - at,
      );
      at += text.copy(target, at, place, end);
      place = end === text.length ? text.indexOf('\n', anywhere()) + 1 : (links[end] as number);
    }
  };
}
