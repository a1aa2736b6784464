import assert from 'node:assert/strict';
import { mkdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createPeer, type PeerEvent } from '@murmuration/peer';
import { collectEvents, createTinyRun, loopback } from './tiny-run.ts';

/** Some ten seconds of reading, and a file without text that lets the peer expect hours. */
function writeLetters(folder: string): void {
  mkdirSync(folder);
  for (let letter = 0; letter < 30_000; letter++)
    writeFileSync(join(folder, `${letter}.txt`), `letter ${letter}\n`.repeat(20));
  writeFileSync(join(folder, 'z.img'), '');
  truncateSync(join(folder, 'z.img'), 1e12);
}

test('createPeer votes while it reads much text, and then trains on what is left of it', {
  timeout: 240_000,
}, async (t) => {
  const run = await createTinyRun({ founders: 3, rounds: 1_000, quorum: 'byzantine' });
  t.after(() => run.remove());
  const letters = join(run.directory, 'letters');
  writeLetters(letters);
  const reading = collectEvents();
  const config = { ...loopback, directory: run.store(0), data: [letters] };
  const reader = await createPeer({ config }, reading);
  t.after(() => reader.stop());
  for (const index of [1, 2]) {
    const bootstrap = reader.addresses();
    const other = await createPeer({
      config: { ...loopback, directory: run.store(index), data: [run.text], bootstrap },
    });
    t.after(() => other.stop());
  }
  const kinds = (): PeerEvent['kind'][] => reading.events.map(({ kind }) => kind);
  // No quorum is without the reader.
  await reading.until('certified');
  assert.ok(!kinds().includes('documents'));
  rmSync(letters, { recursive: true });
  await reading.until('contributed');
  assert.deepEqual(
    kinds().filter((kind) => ['opened', 'documents', 'contributed'].includes(kind)),
    ['opened', 'documents', 'opened', 'contributed'],
  );
});
