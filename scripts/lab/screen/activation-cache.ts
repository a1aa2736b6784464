/** Activations on disk, which trials and processes share. */
import { DatabaseSync } from 'node:sqlite';
import { MiB, second } from '@murmuration/base';

export interface ActivationCache {
  /** Computes and stores the values if they are absent. */
  get(key: string, compute: () => Promise<Float32Array>): Promise<Float32Array>;
  close(): void;
}

/** Nearly two million tokens of SmolLM2-135M. */
const cacheBytesMax = 4_096 * MiB;
const lockTimeoutMs = 60 * second;

/** Beyond `bytesMax`, the oldest entries are dropped. An entry's `start` is the sum of all bytes stored before it. */
export function openActivationCache(file: string, bytesMax: number = cacheBytesMax): ActivationCache {
  const database = new DatabaseSync(file, { timeout: lockTimeoutMs });
  database.exec(`
    PRAGMA journal_mode = WAL;
    PRAGMA synchronous = NORMAL;
    CREATE TABLE IF NOT EXISTS activations (start INTEGER PRIMARY KEY, key TEXT UNIQUE, bytes BLOB)`);
  const end = 'coalesce((SELECT start + length(bytes) FROM activations ORDER BY start DESC LIMIT 1), 0)';
  const select = database.prepare('SELECT bytes FROM activations WHERE key = ?');
  const insert = database.prepare(`INSERT OR IGNORE INTO activations VALUES (${end}, ?, ?)`);
  const evict = database.prepare(`DELETE FROM activations WHERE start < ${end} - ?`);
  return {
    async get(key, compute) {
      const stored = select.get(key)?.bytes as Uint8Array | undefined;
      if (stored) return new Float32Array(stored.buffer);
      const values = await compute();
      insert.run(key, values);
      evict.run(bytesMax);
      return values;
    },
    close: () => database.close(),
  };
}
