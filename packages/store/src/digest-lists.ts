/**
 * Finds the chunks of blobs that have digest lists. A row in `chunks` for each would take 200 MB and half a minute for a
 * state of 400 GB. Instead the lists are rows, and a hash table in memory (12 bytes a chunk, built at the first
 * request) maps the first four bytes of a digest to its position.
 */
import {
  type BlobManifest,
  type Cid,
  chunkCount,
  cidOfDigest,
  digestAt,
  digestLength,
  digestLists,
  digestOfCid,
  digestsPerList,
} from '@murmuration/base';
import type { Database } from './database.ts';
import { hashBytes } from './identity.ts';

/** Open addressing with linear probing. */
interface PositionTable {
  readonly prefixes: Uint32Array;
  /** Position + 1; 0 marks a free slot. */
  readonly positions: Uint32Array;
}

const slotsPerChunk = 1.5;

const prefixOf = (digest: Uint8Array): number => new DataView(digest.buffer, digest.byteOffset).getUint32(0);

/** The slot that has a digest, or the free one where it belongs. */
function slotOf(
  { prefixes, positions }: PositionTable,
  digest: Uint8Array,
  digestOfChunk: (position: number) => Uint8Array,
): number {
  const prefix = prefixOf(digest);
  for (let slot = prefix % positions.length; ; slot = (slot + 1) % positions.length) {
    const position = (positions[slot] as number) - 1;
    if (position < 0) return slot;
    if (prefixes[slot] === prefix && Buffer.compare(digestOfChunk(position), digest) === 0) return slot;
  }
}

/** The table `digest_lists`. A blob is its id in `blobs`, which is never used twice. */
export class DigestLists {
  readonly #database: Database;
  /** An earlier release's data directory that is opened read-only has none. */
  readonly #hasTable: boolean;
  #tables = new Map<number, PositionTable>();

  constructor(database: Database) {
    this.#database = database;
    this.#hasTable = database.row("SELECT name FROM sqlite_master WHERE name = 'digest_lists'") !== undefined;
  }

  add(blob: number, manifest: BlobManifest): void {
    for (const [position, list] of digestLists(manifest).entries())
      this.#database.run(
        'INSERT INTO digest_lists (blob, position, cid, digests) VALUES (?, ?, ?, ?)',
        blob,
        position,
        cidOfDigest(hashBytes(list)),
        list,
      );
  }

  /** The digest list of this name, and its blob. */
  findList(cid: Cid): { readonly blob: number; readonly digests: Uint8Array } | undefined {
    if (!this.#hasTable) return undefined;
    const row = this.#database.row('SELECT blob, digests FROM digest_lists WHERE cid = ? LIMIT 1', cid);
    return row && { blob: row.blob as number, digests: row.digests as Uint8Array };
  }

  findChunk(cid: Cid): { readonly blob: number; readonly position: number } | undefined {
    this.#updateTables();
    for (const [blob, table] of this.#tables) {
      const slot = slotOf(table, digestOfCid(cid), (position) => this.#digest(blob, position));
      const position = (table.positions[slot] as number) - 1;
      if (position >= 0) return { blob, position };
    }
    return undefined;
  }

  /** The digests of all chunks of a blob, packed. */
  digestsOf(blob: number, size: number): Uint8Array {
    const digests = new Uint8Array(chunkCount(size) * digestLength);
    this.#database.each('SELECT position, digests FROM digest_lists WHERE blob = ?', [blob], (row) => {
      digests.set(row.digests as Uint8Array, (row.position as number) * digestsPerList * digestLength);
      return true;
    });
    return digests;
  }

  #digest(blob: number, position: number): Uint8Array {
    const row = this.#database.row(
      'SELECT substr(digests, ?, ?) AS digest FROM digest_lists WHERE blob = ? AND position = ?',
      (position % digestsPerList) * digestLength + 1,
      digestLength,
      blob,
      Math.floor(position / digestsPerList),
    );
    return (row?.digest ?? new Uint8Array()) as Uint8Array;
  }

  #updateTables(): void {
    if (!this.#hasTable) return;
    const blobs = this.#database.rows(
      'SELECT id, size FROM blobs WHERE id IN (SELECT blob FROM digest_lists) ORDER BY id DESC',
    ) as { id: number; size: number }[];
    this.#tables = new Map(blobs.map(({ id, size }) => [id, this.#tables.get(id) ?? this.#build(id, size)]));
  }

  #build(blob: number, size: number): PositionTable {
    const digests = this.digestsOf(blob, size);
    const count = chunkCount(size);
    const slots = Math.ceil(count * slotsPerChunk);
    const table = { prefixes: new Uint32Array(slots), positions: new Uint32Array(slots) };
    const digestOfChunk = (position: number): Uint8Array => digestAt(digests, position);
    for (let position = 0; position < count; position++) {
      const digest = digestOfChunk(position);
      const slot = slotOf(table, digest, digestOfChunk);
      table.prefixes[slot] = prefixOf(digest);
      table.positions[slot] ||= position + 1;
    }
    return table;
  }
}
