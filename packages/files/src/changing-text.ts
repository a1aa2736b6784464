import { readFileSync, statSync } from 'node:fs';

/** A small text file that somebody edits while we run. */
export interface ChangingText {
  /**
   * The text, if it has changed since it was read last. Throws the system's error if there is none, and `RangeError`
   * for one that is too long.
   */
  read(): string | undefined;
}

/** Text as editors and shells of all systems save it: UTF-8, or UTF-16 with a mark, as older PowerShells write it. */
function decode(bytes: Uint8Array): string {
  const isUtf16 = bytes[0] === 0xff && bytes[1] === 0xfe;
  return new TextDecoder(isUtf16 ? 'utf-16le' : 'utf-8').decode(bytes);
}

export function changingText(path: string, bytesMax: number): ChangingText {
  let last = '';
  return {
    read() {
      const { mtimeMs, ctimeMs, size, ino } = statSync(path);
      const state = [mtimeMs, ctimeMs, size, ino].join(' ');
      if (state === last) return undefined;
      last = state;
      if (size > bytesMax)
        throw new RangeError(`${path} is too large: ${size} bytes, and the limit is ${bytesMax}`);
      return decode(readFileSync(path));
    },
  };
}
