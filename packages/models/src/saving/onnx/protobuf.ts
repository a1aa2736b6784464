/** As much of protobuf as it takes to put large fields into a message: https://protobuf.dev/programming-guides/encoding/ */

const numberKind = 0;
const bytesKind = 2;

export function joined(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** A number in groups of seven bits, the lowest first. */
function varint(value: number): readonly number[] {
  const groups: number[] = [];
  let left = value;
  for (; left > 127; left = Math.floor(left / 128)) groups.push((left % 128) | 128);
  return [...groups, left];
}

/** Where a field begins with so many bytes of text, data or a message. */
export const startOfBytes = (field: number, length: number): Uint8Array =>
  Uint8Array.from([...varint(field * 8 + bytesKind), ...varint(length)]);

export const bytesField = (field: number, bytes: Uint8Array): Uint8Array =>
  joined([startOfBytes(field, bytes.length), bytes]);

export const numberField = (field: number, value: number): Uint8Array =>
  Uint8Array.from([...varint(field * 8 + numberKind), ...varint(value)]);

/** The bytes of a field in a message that has only numbers and bytes, and what stands before and after the field. */
export function splitField(
  message: Uint8Array,
  wanted: number,
): { readonly before: Uint8Array; readonly value: Uint8Array; readonly after: Uint8Array } {
  let at = 0;
  const read = (): number => {
    for (let value = 0, factor = 1; ; factor *= 128) {
      const group = message[at++] as number;
      value += (group & 127) * factor;
      if (group < 128) return value;
    }
  };
  while (at < message.length) {
    const start = at;
    const key = read();
    const value = read();
    if (key % 8 === numberKind) continue;
    if (Math.floor(key / 8) === wanted)
      return {
        before: message.subarray(0, start),
        value: message.subarray(at, at + value),
        after: message.subarray(at + value),
      };
    at += value;
  }
  throw new RangeError(`expected a field ${wanted}, got a message without it`);
}
