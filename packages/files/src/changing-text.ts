import { readFileSync, statSync } from 'node:fs';

/** A small text file that somebody edits while we run. */
export interface ChangingText {
  /**
   * The text, if it has changed since it was read last. Throws the system's error if there is none, and `RangeError`
   * for one that is too long.
   */
  read(): string | undefined;
}

/** Text as editors and shells of all systems save it: UTF-8, UTF-16 with a byte order mark, or else Windows-1252. */
function decode(bytes: Uint8Array): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder('utf-16le').decode(bytes);
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return new TextDecoder('utf-16be').decode(bytes);
  const hasUtf8Mark = bytes[0] === 0xef && bytes[1] === 0xbb;
  try {
    return new TextDecoder('utf-8', { fatal: !hasUtf8Mark }).decode(bytes);
  } catch {
    return new TextDecoder('windows-1252').decode(bytes);
  }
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
