/**
 * Where glyphs are not letters in reading order, as in Indic scripts, a PDF states the letters as the `ActualText` of
 * marked content (ISO 32000-1, 14.9.4). Of such properties pdf.js passes on only `MCID`, whatever its value. So an
 * incremental update (7.5.6) renames the one to the other before pdf.js opens the file.
 */
import { deflateSync, inflateSync } from 'node:zlib';
import { KiB, MiB } from '@murmuration/base';

const dictionaryBytesMax = 4 * KiB;
/** A page of text has some hundred kilobytes. */
const contentBytesMax = 16 * MiB;
const notContent = /\/(Image|Length1|ObjStm|XRef|EmbeddedFile|DecodeParms)\b/;

function renamed(dictionary: string, data: Buffer): string | undefined {
  if (notContent.test(dictionary)) return undefined;
  try {
    const content = dictionary.includes('/Filter')
      ? inflateSync(data, { maxOutputLength: contentBytesMax })
      : data;
    if (!content.includes('/ActualText')) return undefined;
    const text = content.toString('latin1').replace(/\/ActualText(?=\s*[(<])/g, '/MCID');
    const packed = deflateSync(Buffer.from(text, 'latin1'), { level: 1 }).toString('latin1');
    return `${dictionary}/Filter/FlateDecode/Length ${packed.length}>>stream\n${packed}\nendstream`;
  } catch {
    // Encrypted, or packed in another way: the glyphs are read as they are.
    return undefined;
  }
}

/** By object number, from the latest version of each. */
function renamedStreams(file: Buffer): Map<string, string> {
  const streams = new Map<string, string>();
  for (let at = file.indexOf('stream'); at >= 0; at = file.indexOf('stream', at + 1)) {
    const before = file.toString('latin1', Math.max(0, at - dictionaryBytesMax), at);
    const head = before.slice(Math.max(0, before.lastIndexOf(' 0 obj') - 10));
    const [, number, dictionary] = /(\d{1,10}) 0 obj\s*(<<.*)>>\s*$/s.exec(head) ?? [];
    if (!number || !dictionary) continue;
    const end = file.indexOf('endstream', at);
    if (end < 0) break;
    const stream = renamed(dictionary, file.subarray(file.indexOf('\n', at) + 1, end));
    if (stream) streams.set(number, stream);
    else streams.delete(number);
    at = end + 'end'.length;
  }
  return streams;
}

export function withActualText(bytes: Uint8Array): Uint8Array {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const last = (key: string): string =>
    file.subarray(file.lastIndexOf(key)).toString('latin1', key.length, 40);
  const streams = renamedStreams(file);
  const root = /^\s+\d+\s+\d+\s+R/.exec(last('/Root'))?.[0];
  if (streams.size === 0 || !root) return bytes;
  const start = file.length - file.indexOf('%PDF-');
  let [objects, table] = ['\n', ''];
  for (const [number, stream] of streams) {
    table += `${number} 1\n${String(start + objects.length).padStart(10, '0')} 00000 n \n`;
    objects += `${number} 0 obj${stream}\nendobj\n`;
  }
  const trailer = `<</Root${root}/Prev ${Number.parseInt(last('startxref'), 10) || 0}>>`;
  const update = `${objects}xref\n${table}trailer${trailer}\nstartxref\n${start + objects.length}\n%%EOF\n`;
  return new Uint8Array(Buffer.concat([file, Buffer.from(update, 'latin1')]));
}

/** Decodes the property's value, which pdf.js gives as one character for each byte. */
export function actualTextOf(value: unknown): string | undefined {
  if (typeof value !== 'string') return undefined;
  const encoding = value.startsWith('\xfe\xff') ? 'utf-16be' : 'utf-8';
  const text = new TextDecoder(encoding).decode(Buffer.from(value, 'latin1'));
  return text.includes('\ufffd') ? undefined : text;
}
