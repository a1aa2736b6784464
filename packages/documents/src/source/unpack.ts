import { Readable, type Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { packedRatioMax, packedTimesMax, probeBytes, readBytes, unpackedBytesMaxOf } from '../defaults.ts';
import { ChunkReader } from '../encodings/chunk-reader.ts';
import { LeftOut } from '../errors.ts';
import { type SourceFile, type SourceInit, sourceOf } from './source-file.ts';

type ChunksFrom = (start: number) => AsyncIterable<Buffer>;

interface Packing {
  readonly name: string;
  matches(head: Buffer): boolean;
  unpack(): Transform & { readonly bytesWritten: number };
}

const packings: readonly Packing[] = [
  {
    name: 'gzip',
    matches: (head) => head.toString('latin1', 0, 3) === '\x1f\x8b\b',
    unpack: () => createGunzip({ chunkSize: readBytes }),
  },
  {
    name: 'zstd',
    matches(head) {
      const magic = head.length < 4 ? 0 : head.readUInt32LE();
      // Or a part that is skipped, which tells how long the next one is.
      return magic === 0xfd2fb528 || magic >>> 4 === 0x184d2a5;
    },
    unpack: () => createZstdDecompress({ chunkSize: readBytes }),
  },
];

/** Throws `LeftOut` for damaged files, and for more than `bytesMax`. */
async function* unpackChunks(packing: Packing, chunks: ChunksFrom, bytesMax: number): AsyncGenerator<Buffer> {
  let size = 0;
  try {
    // Programs that pack with several processors write one part after another; Node's zstd ends with the first.
    for (let start = 0; start === 0 || packing.matches(await headOf(chunks(start)));) {
      const unpacking = packing.unpack();
      // What goes wrong is thrown to the reader below, too.
      pipeline(Readable.from(chunks(start)), unpacking).catch(() => undefined);
      for await (const chunk of unpacking as AsyncIterable<Buffer>) {
        size += chunk.length;
        if (size > bytesMax) throw new LeftOut(`decompresses to more than ${packedRatioMax} times its size`);
        yield chunk;
      }
      start += unpacking.bytesWritten;
    }
  } catch (error) {
    throw error instanceof LeftOut
      ? error
      : new LeftOut(`damaged ${packing.name}: ${(error as Error).message}`);
  }
}

/** Chunks that can only be made from the beginning on. */
async function* skipTo(start: number, chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let toSkip = start;
  for await (const chunk of chunks) {
    if (toSkip < chunk.length) yield chunk.subarray(toSkip);
    toSkip = Math.max(toSkip - chunk.length, 0);
  }
}

async function headOf(chunks: AsyncIterable<Buffer>): Promise<Buffer> {
  const reader = new ChunkReader(chunks);
  const head = await reader.peek(probeBytes);
  await reader.close();
  return Buffer.from(head.subarray(0, probeBytes));
}

/** A file whose bytes can only be made from the beginning on. */
export async function streamedSource(
  named: Pick<SourceInit, 'name' | 'folder'>,
  chunks: () => AsyncIterable<Buffer>,
): Promise<SourceFile> {
  return sourceOf({ ...named, head: await headOf(chunks()), chunks: (start = 0) => skipTo(start, chunks()) });
}

/**
 * The file that is packed in a `.gz` or `.zst` of so many bytes; any other as it is. Throws `LeftOut` for damaged ones.
 */
export async function unpack(file: SourceFile, fileBytes: number, times = 0): Promise<SourceFile> {
  const packing = packings.find(({ matches }) => matches(file.head));
  if (!packing) return file;
  if (times === packedTimesMax) throw new LeftOut(`compressed more than ${packedTimesMax} times`);
  const bytesMax = unpackedBytesMaxOf(fileBytes);
  const named = { name: file.name.replace(/\.(gz|gzip|zst|zstd)$/i, ''), folder: file.folder };
  const inside = await streamedSource(named, () => unpackChunks(packing, file.chunks, bytesMax));
  return unpack(inside, fileBytes, times + 1);
}
