/**
 * A ZIP file as a tree of folders (APPNOTE 4.3). Only its central directory is read, and synchronously, as folders are
 * searched. fflate needs the whole file in memory, and an export with photos has many gigabytes. zip.js is asynchronous,
 * and took 6 to 11 times as long to unpack 3,000 notes, which doubled the time to read them.
 */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import iconv from 'iconv-lite';
import { filesMax, folderDepthMax, zipDirectoryBytesMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';

export interface ZipMember {
  readonly archive: string;
  /** The archive's. */
  readonly modifiedMs: number;
  /** Unpacked. */
  readonly size: number;
  readonly packedSize: number;
  readonly crc: number;
  readonly method: number;
  readonly isEncrypted: boolean;
  readonly isLink: boolean;
  readonly headerAt: number;
}

export type ZipFolder = Map<string, ZipFolder | ZipMember>;

export const damagedZip = 'a damaged ZIP file: it may be truncated, so copy it again';

/** Fewer bytes where the file ends. */
export function readPart(path: string, start: number, length: number): Buffer {
  const [bytes, file] = [Buffer.alloc(length), openSync(path, 'r')];
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, length, start));
  } finally {
    closeSync(file);
  }
}

const longAt = (bytes: Buffer, at: number): number => Number(bytes.readBigUInt64LE(at));

/** The end record, its longest comment, and the locator of ZIP64 before it. */
const tailBytes = 22 + 0xffff + 20;

function directoryOf(path: string, size: number): Buffer {
  const tail = readPart(path, Math.max(0, size - tailBytes), tailBytes);
  const end = tail.lastIndexOf('PK\x05\x06');
  const isLong = end >= 20 && tail.toString('latin1', end - 20, end - 16) === 'PK\x06\x07';
  const long = isLong && readPart(path, longAt(tail, end - 12), 56);
  if (end < 0) throw new LeftOut(damagedZip);
  const length = long ? longAt(long, 40) : tail.readUInt32LE(end + 12);
  if (length > zipDirectoryBytesMax) throw new LeftOut('a ZIP file with too many files: extract it');
  return readPart(path, long ? longAt(long, 48) : tail.readUInt32LE(end + 16), length);
}

function extraField(extras: Buffer, id: number): Buffer | undefined {
  for (let at = 0; at + 4 <= extras.length; at += 4 + extras.readUInt16LE(at + 2))
    if (extras.readUInt16LE(at) === id) return extras.subarray(at + 4, at + 4 + extras.readUInt16LE(at + 2));
  return undefined;
}

/** macOS writes UTF-8 without saying so, and Windows a code page of DOS. */
function nameOf(written: Buffer, extras: Buffer): string {
  const bytes = extraField(extras, 0x7075)?.subarray(5) ?? written;
  return isUtf8(bytes) ? bytes.toString() : iconv.decode(bytes, 'cp437');
}

function* membersIn(directory: Buffer, archive: string, modifiedMs: number): Generator<[string, ZipMember]> {
  for (let rest = directory; rest.length > 0;) {
    if (rest.toString('latin1', 0, 4) !== 'PK\x01\x02') throw new LeftOut(damagedZip);
    const nameEnd = 46 + rest.readUInt16LE(28);
    const extras = rest.subarray(nameEnd, nameEnd + rest.readUInt16LE(30));
    let longs = 0;
    const [size = 0, packedSize = 0, headerAt = 0] = [24, 20, 42]
      .map((at) => rest.readUInt32LE(at))
      .map((value) =>
        value === 0xffffffff ? longAt(extraField(extras, 1) ?? Buffer.of(), 8 * longs++) : value,
      );
    yield [
      nameOf(rest.subarray(46, nameEnd), extras),
      {
        archive,
        modifiedMs,
        size,
        packedSize,
        headerAt,
        crc: rest.readUInt32LE(16),
        method: rest.readUInt16LE(10),
        isEncrypted: (rest.readUInt16LE(8) & 1) === 1,
        isLink: rest.readUInt16LE(40) >>> 12 === 0o12,
      },
    ];
    rest = rest.subarray(nameEnd + extras.length + rest.readUInt16LE(32));
  }
}

function treeOf(members: Iterable<[string, ZipMember]>): ZipFolder {
  const root: ZipFolder = new Map();
  let count = 0;
  for (const [path, member] of members) {
    const names = path.split(/[\\/]/, folderDepthMax + 3).filter((name) => name !== '' && name !== '.');
    const name = /[\\/]$/.test(path) ? undefined : names.pop();
    if (name === undefined) continue;
    let folder = root;
    for (const each of names) {
      const known = folder.get(each);
      const inner: ZipFolder = known instanceof Map ? known : new Map();
      if (inner !== known) count++;
      folder.set(each, inner);
      folder = inner;
    }
    folder.set(name, member);
    if (++count > filesMax) throw new LeftOut('a ZIP file with too many files: extract it');
  }
  return root;
}

/** Paths are looked up one after another, mostly in the same archive. */
let last: { readonly key: string; readonly root: ZipFolder } | undefined;

/** Throws `LeftOut` for a damaged one, and the system's errors. */
export function openArchive(path: string): ZipFolder {
  const { size, mtimeMs, ctimeMs } = statSync(path);
  const key = `${resolve(path)} ${size} ${mtimeMs} ${ctimeMs}`;
  try {
    if (last?.key !== key)
      last = { key, root: treeOf(membersIn(directoryOf(path, size), resolve(path), mtimeMs)) };
    return last.root;
  } catch (error) {
    throw error instanceof RangeError ? new LeftOut(damagedZip) : error;
  }
}

/** The ZIP file that a path names, or leads into. */
export function archiveOf(path: string): string | undefined {
  if (!/\.zip/i.test(path)) return undefined;
  const whole = resolve(path);
  try {
    return whole
      .matchAll(/\.zip(?=[\\/]|$)/gi)
      .map((found) => whole.slice(0, found.index + found[0].length))
      .find((each) => statSync(each).isFile());
  } catch {
    return undefined; // Nothing is there.
  }
}

/** What a path such as `/home/ada/export.zip/Mail` names. The archive itself is its top folder. */
export function inArchive(path: string): ZipFolder | ZipMember | undefined {
  const archive = archiveOf(path);
  if (!archive) return undefined;
  try {
    return relative(archive, path)
      .split(sep)
      .filter(Boolean)
      .reduce<ZipFolder | ZipMember | undefined>(
        (found, name) => (found instanceof Map ? found.get(name) : undefined),
        openArchive(archive),
      );
  } catch {
    return undefined; // The search reports why.
  }
}

/** The paths of all files below a folder, with `/`. */
export function* filesBelow(folder: ZipFolder, above = ''): Generator<readonly [string, ZipMember]> {
  for (const [name, entry] of folder)
    if (entry instanceof Map) yield* filesBelow(entry, `${above}${name}/`);
    else yield [above + name, entry];
}
