import { readFileSync, statSync } from 'node:fs';
import { rememberedTextsMax } from './defaults.ts';
import { isHeld } from './held-error.ts';
import { watcherOf, whenFreeSync } from './held-files.ts';

/** A small text file that somebody edits while we run. */
export interface ChangingText {
  /**
   * The text, if it has changed since it was read last. Throws the system's error if there is none, and `RangeError`
   * for one that is too long. The change of a file that another program holds is returned after its release.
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

/** For a new reader of a file that is held, and has not changed since another one read it. */
const remembered = new Map<string, { readonly state: string; readonly text: string }>();

function textOf(path: string, state: string): string {
  try {
    const text = decode(readFileSync(path));
    if (!remembered.has(path) && remembered.size >= rememberedTextsMax) remembered.clear();
    remembered.set(path, { state, text });
    return text;
  } catch (error) {
    const known = remembered.get(path);
    if (isHeld(error) && known?.state === state) return known.text;
    throw Object.assign(error as Error, { path });
  }
}

export function changingText(path: string, bytesMax: number): ChangingText {
  let last = '';
  let reads = 0;
  return {
    read() {
      const isFirst = reads++ === 0;
      const { mtimeMs, ctimeMs, size, ino } = statSync(path);
      const state = [mtimeMs, ctimeMs, size, ino].join(' ');
      if (state === last) return undefined;
      last = state;
      if (size > bytesMax)
        throw new RangeError(`${path} is too large: ${size} bytes, and the limit is ${bytesMax}`);
      try {
        return isFirst ? whenFreeSync(() => textOf(path, state)) : textOf(path, state);
      } catch (error) {
        if (!isHeld(error)) throw error;
        last = '';
        if (isFirst) throw error;
        watcherOf(path)?.onHeld(path);
        return undefined;
      }
    },
  };
}
