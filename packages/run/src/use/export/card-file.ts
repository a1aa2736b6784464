/** A model card beside an exported file. Its last line is a hash of the rest, which shows whether somebody has edited it. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { sha256 } from '@murmuration/base';
import { writeWholeFile } from '@murmuration/system';

const mark = '\n<!-- murmuration ';

const sealed = (card: string): string => `${card}${mark}${sha256(Buffer.from(card)).toHex()} -->\n`;

function isUnedited(path: string): boolean {
  if (!statSync(path).isFile()) return false;
  const text = readFileSync(path, 'utf8');
  return sealed(text.slice(0, text.lastIndexOf(mark))) === text;
}

/** Returns whether it wrote the card: it replaces nothing but an unedited earlier one. */
export function writeCardFile(path: string, card: string): boolean {
  if (existsSync(path) && !isUnedited(path)) return false;
  writeWholeFile(path, sealed(card), { temporary: `${path}.${process.pid}.partial` });
  return true;
}
