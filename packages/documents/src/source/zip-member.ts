/** The bytes of a file in a ZIP. */
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { constants, crc32, createInflateRaw, inflateRawSync } from 'node:zlib';
import { readBytes } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { damagedZip, readPart, type ZipMember } from './zip-archive.ts';

const [stored, deflated] = [0, 8];

/** Where its packed bytes begin. Throws `LeftOut` if they cannot be unpacked. */
function startOf({ archive, headerAt, method, isEncrypted }: ZipMember): number {
  if (isEncrypted) throw new LeftOut('protected by a password: extract it');
  if (method !== stored && method !== deflated) throw new LeftOut('an unsupported compression: extract it');
  const header = readPart(archive, headerAt, 30);
  if (header.length < 30 || header.toString('latin1', 0, 4) !== 'PK\x03\x04') throw new LeftOut(damagedZip);
  return headerAt + 30 + header.readUInt16LE(26) + header.readUInt16LE(28);
}

/** What its first packed bytes give: at most 1,032 times as much, and never more than its size. */
export function beginningOf(member: ZipMember, packedBytes: number): Buffer {
  const packed = readPart(member.archive, startOf(member), Math.min(packedBytes, member.packedSize));
  return member.method === stored
    ? packed
    : inflateRawSync(packed, { finishFlush: constants.Z_SYNC_FLUSH, maxOutputLength: member.size + 1 });
}

/** Streams would take most of the time of small files. */
function uncheckedChunksOf(member: ZipMember): Iterable<Buffer> | AsyncIterable<Buffer> {
  if (member.size <= readBytes) return [beginningOf(member, 2 * readBytes)];
  const start = startOf(member);
  const end = start + Math.max(0, member.packedSize - 1);
  const packed = createReadStream(member.archive, { start, end, highWaterMark: readBytes });
  // What goes wrong is thrown to the reader, too.
  return member.method === stored
    ? packed
    : pipeline(packed, createInflateRaw({ chunkSize: readBytes }), () => {});
}

/** Never more than its size. Throws `LeftOut` for a damaged one, and the signal's reason. `onRead` is told how far it was read. */
export async function* chunksOf(
  member: ZipMember,
  onRead: (end: number) => void,
  signal?: AbortSignal,
): AsyncGenerator<Buffer> {
  let [size, crc] = [0, 0];
  try {
    for await (const chunk of uncheckedChunksOf(member)) {
      size += chunk.length;
      crc = crc32(chunk, crc);
      if (size > member.size || (size === member.size && crc !== member.crc)) throw new LeftOut(damagedZip);
      signal?.throwIfAborted();
      onRead(size);
      yield chunk;
    }
  } catch (error) {
    throw /^(Z_|ERR_BUFFER_TOO_LARGE)/.test(String((error as NodeJS.ErrnoException).code))
      ? new LeftOut(damagedZip)
      : error;
  }
  if (size < member.size) throw new LeftOut(damagedZip);
}
