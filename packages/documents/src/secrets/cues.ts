/**
 * Finds hundreds of short strings in one pass, with a table lookup for two bytes, so that regular expressions see few
 * lines. Case does not count, `0` stands for any digit, and a space for any ASCII sign but `_` and `+`, or a no-break
 * space.
 */
import { KiB } from '@murmuration/base';

const [space, atSign] = [32, 64];

const noBreakSpace = Buffer.from('\u00a0');

const folded = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte > 127 && !noBreakSpace.includes(byte)
    ? byte
    : String.fromCharCode(byte)
        .toLowerCase()
        .replace(/\d/, '0')
        .replace(/[^\w+]/, ' ')
        .charCodeAt(0),
);

/** For the lookup, bytes beyond ASCII count as one of 16. */
const classes = folded.map((byte) => (byte > 127 ? byte & 15 : byte));
const pairs = new Uint16Array(2 ** 16);
for (let pair = 0; pair < pairs.length; pair++)
  pairs[pair] = ((classes[pair & 255] as number) << 8) | (classes[pair >> 8] as number);

const slotBits = 18;
const slotOf = (fourClasses: number): number => Math.imul(fourClasses, 0x1e3779b1) >>> (32 - slotBits);
/** For each slot: whether a cue may end with its bytes, or with the next one. */
const [endsHere, endsNext] = [1, 2];
const endings = new Uint8Array(2 ** slotBits);

/** Of the last four bytes; of three, with any before them. */
function slotsOf(bytes: Buffer): readonly number[] {
  const last = bytes.reduce((four, byte) => (four << 8) | (classes[byte] as number), 0);
  return bytes.length > 3
    ? [slotOf(last)]
    : [...new Set(classes)].map((first) => slotOf((first << 24) | last));
}

/** A part of the text, after the two bytes before it. */
const partBytes = 8 * KiB;
const part = new Uint16Array(1 + partBytes / 2);
const bytesOfPart = Buffer.from(part.buffer);
const pairAt = (index: number): number => pairs[part[index] as number] as number;

/** By itself and on constant arrays, this loop is several times as fast. */
function nextCandidate(from: number, last: number): number {
  let index = from | 0;
  for (let four = pairAt(index - 1); index <= last; index++) {
    four = (four << 16) | pairAt(index);
    if (endings[slotOf(four)] !== 0) break;
  }
  return index;
}

const spellingsOf = (cue: string): readonly Buffer[] =>
  [cue, cue.toUpperCase(), cue.replace(/\p{L}/u, (first) => first.toUpperCase())].map((each) =>
    Buffer.from(Buffer.from(each).map((byte) => folded[byte] as number)),
  );

function endsAt(bytes: Buffer, last: number, cue: Buffer): boolean {
  for (let at = 0, from = last + 1 - cue.length; at < cue.length; at++, from++)
    if ((from < 0 ? space : folded[bytes[from] as number]) !== cue[at]) return false;
  return true;
}

/** A cue has at least four bytes, or is `@`, which counts within a word. */
export function createCueSearch<Owner extends { readonly cues: readonly string[] }>(
  owners: readonly Owner[],
): (bytes: Buffer) => { readonly owner: Owner; readonly at: number }[] {
  const ofAtSign = owners.filter(({ cues }) => cues.includes('@'));
  const all = owners.flatMap((owner) =>
    owner.cues
      .filter((cue) => cue !== '@')
      .flatMap((cue) => [...new Set([cue, cue.replace(/(?<=\S) (?=\S)/g, '\u00a0')])])
      .flatMap(spellingsOf)
      .filter((cue, at, cues) => !cues[at - 1]?.equals(cue))
      .map((cue) => ({ owner, cue })),
  );
  const slots = Map.groupBy(all, ({ cue }) => slotsOf(cue)[0] as number);
  for (const { cue } of all) for (const slot of slotsOf(cue.subarray(0, -1))) endings[slot] ||= endsNext;
  for (const slot of slots.keys()) endings[slot] = endsHere;
  return (bytes) => {
    const found = [];
    for (let start = 0; start < bytes.length; start += partBytes) {
      part[0] = start === 0 ? 0 : bytes.readUInt16LE(start - 2);
      const last = bytes.copy(bytesOfPart, 2, start) >> 1;
      for (let index = nextCandidate(1, last); index <= last; index = nextCandidate(index + 1, last)) {
        const next = start + 2 * index;
        let four = (pairAt(index - 1) << 16) | pairAt(index);
        for (let at = next - 1; at <= next && at < bytes.length; at++) {
          if (at === next) four = (four << 8) | (classes[bytes[at] as number] as number);
          if (endings[slotOf(four)] !== endsHere) continue;
          for (const { owner, cue } of slots.get(slotOf(four)) ?? [])
            if (endsAt(bytes, at, cue)) found.push({ owner, at: at - 1 });
        }
      }
    }
    for (let at = bytes.indexOf(atSign, 1); at > 0; at = bytes.indexOf(atSign, at + 1))
      if (!' \n"\'`/[('.includes(String.fromCharCode(bytes[at - 1] as number)))
        for (const owner of ofAtSign) found.push({ owner, at });
    return found;
  };
}
