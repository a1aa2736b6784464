import { readFileSync, statSync } from 'node:fs';
import { ImagesError } from '../errors.ts';

/** UTF-16 without a mark has a zero in each second byte of its first letters. */
function encodingOf(bytes: Uint8Array): string {
  const [first, second, third, fourth] = bytes;
  if ((first === 0xff && second === 0xfe) || (second === 0 && fourth === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && third === 0)) return 'utf-16be';
  return 'utf-8';
}

const western = (bytes: Buffer): string => new TextDecoder('windows-1252').decode(bytes);

/** A short text in the encodings that spreadsheets and editors write, with `\n`. Throws `ImagesError` `no-labels`. */
export function readText(path: string, bytesMax: number, decodeCodePage = western): string {
  const { size } = statSync(path);
  if (size > bytesMax)
    throw new ImagesError(`${path}: the file is too large (${size} bytes). The limit is ${bytesMax} bytes.`, {
      code: 'no-labels',
      path,
    });
  const bytes = readFileSync(path);
  const encoding = encodingOf(bytes);
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: encoding === 'utf-8' }).decode(bytes);
  } catch {
    text = decodeCodePage(bytes);
  }
  return text.replaceAll(/\r\n?/g, '\n').normalize('NFC');
}
