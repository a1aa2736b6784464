import assert from 'node:assert/strict';
import { hash as hashOf } from 'node:crypto';
import { test } from 'node:test';
import {
  blobChunkBytes,
  blobChunksMax,
  type Cid,
  chunkCount,
  chunkLength,
  cidOfDigest,
  createRandom,
  digestLists,
  nameBlob,
  nameChunks,
} from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import { NetworkError } from '../../src/errors.ts';
import { type Piece, Pieces } from '../../src/exchange/pieces.ts';
import { BlobMemory, randomBytes } from '../blob-memory.ts';

const sources = ['a', 'b', 'c'];

test('Pieces becomes the blob, whoever delivers what in which order, with losses and lies between', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 6 * blobChunkBytes }), fc.string(), (length, seed) => {
      const memory = new BlobMemory();
      const bytes = randomBytes(length, seed);
      const pieces = new Pieces({
        cid: memory.put(bytes),
        bytesMax: length,
        hedgeMs: 1,
        isSilent: () => true,
      });
      const random = createRandom(seed);
      const asked: { readonly source: string; readonly piece: Piece }[] = [];
      for (let step = 0; step < 10_000 && !pieces.settled; step++) {
        const source = sources[random.below(sources.length)] as string;
        const piece = pieces.take(source);
        if (piece) asked.push({ source, piece });
        if (asked.length === 0) continue;
        const [request] = asked.splice(random.below(asked.length), 1);
        if (!request) continue;
        const chunk = memory.get(request.piece.cid) as Uint8Array;
        const fate = random.below(3);
        if (fate === 0) pieces.giveBack(request.piece, request.source, false);
        else if (fate === 1) pieces.put(request.piece, chunk);
        else {
          assert.throws(() => pieces.put({ ...request.piece }, chunk.subarray(1)), NetworkError);
          pieces.giveBack(request.piece, request.source, false);
        }
      }
      return pieces.complete && Buffer.compare(pieces.blob, bytes) === 0;
    }),
    { numRuns: 20 },
  );
});

test('Pieces.take gives a piece to one source, to a second one only if the first is silent, never to a third', () => {
  const silent = new Set<string>();
  const pieces = new Pieces({
    cid: nameBlob(Uint8Array.of(1)).cid,
    bytesMax: 10,
    hedgeMs: 1,
    isSilent: (source) => silent.has(source),
  });
  assert.ok(pieces.take('a'));
  assert.equal(pieces.take('b'), undefined);
  silent.add('a');
  assert.ok(pieces.take('b'));
  silent.add('b');
  assert.equal(pieces.take('c'), undefined);
});

test('Pieces.mayServe is false once a source has refused everything', () => {
  const cid: Cid = nameBlob(Uint8Array.of(1)).cid;
  const pieces = new Pieces({ cid, bytesMax: 10, hedgeMs: 1, isSilent: () => false });
  const piece = pieces.take('a') as Piece;
  assert.ok(pieces.mayServe('a'));
  pieces.giveBack(piece, 'a', true);
  assert.ok(!pieces.mayServe('a') && pieces.mayServe('b'));
});

test('Pieces resumes the state of 100 billion parameters, and holds a window of its chunks', () => {
  const size = 400e9;
  const count = chunkCount(size);
  const memory = new BlobMemory();
  const hash = (bytes: Uint8Array): Uint8Array => hashOf('sha256', bytes, 'buffer');
  const digests = new Uint8Array(new Uint32Array(8 * count).map((_, index) => index).buffer);
  const lacking = new Map(
    [5, 8_192, 2 ** 20, count - 1].map((at) => [at, randomBytes(chunkLength(size, at), `${at % 3}`)]),
  );
  for (const [position, bytes] of lacking) digests.set(hash(bytes), 32 * position);
  const manifest = { size, chunks: [digests] };
  const { cid, manifestBytes } = nameChunks(manifest, hash);
  memory.set(cid, manifestBytes as Uint8Array);
  for (const bytes of [...digestLists(manifest), ...lacking.values()])
    memory.set(cidOfDigest(hash(bytes)), bytes);

  const held = new Set<number>();
  for (let position = 0; position < count; position++) if (!lacking.has(position)) held.add(position);
  const written = new Map<number, Uint8Array>();
  let kept: Uint8Array | undefined;
  const begin = (bytes: Uint8Array): ReadonlySet<number> => {
    kept = bytes;
    return held;
  };
  const write = (position: number, bytes: Uint8Array): void => void written.set(position, bytes);
  const init = { cid, bytesMax: size, hedgeMs: 1, isSilent: () => false };
  const pieces = new Pieces({ ...init, sink: { begin, write } });
  for (let piece = pieces.take('a'); piece; piece = pieces.take('a'))
    pieces.put(piece, memory.get(piece.cid) as Uint8Array);
  assert.ok(pieces.complete && !pieces.fatal);
  assert.equal(pieces.bytesHere, size);
  assert.deepEqual(written, lacking);

  const empty = new Pieces({ ...init, sink: { manifest: kept, begin: () => new Set(), write } });
  assert.equal(empty.size, size);
  assert.equal(empty.missing, blobChunksMax);
});
