import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkTrainer } from '../src/check-trainer.ts';
import { createPeer } from '../src/index.ts';
import { type PeerConfigInput, parsePeerConfig } from '../src/peer-config.ts';
import { createTinyRun, loopback } from './tiny-run.ts';

const check = (config: Partial<PeerConfigInput>, platform: NodeJS.Platform = 'linux') =>
  checkTrainer(parsePeerConfig({ directory: 'x', data: ['y'], ...config }), platform);

test('checkTrainer refuses what no program can do, and says what to leave out', () => {
  const trainer = ['torch'];
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
  check({ trainer, launch: ['torchrun'] });
  check({ trainer: null, launch: null });
  assert.throws(() => check({ launch: ['torchrun'] }), /launch: there is no trainer .* --trainer torch/);
  check({ trainer, privacy });
  assert.throws(() => check({ trainer }, 'win32'), /needs Linux or macOS/);
});

test('checkTrainer has nothing against the trainer of a peer that only follows', () => {
  check({ trainer: ['torch'], role: 'observer' }, 'win32');
});

test('createPeer refuses privacy with a trainer that cannot clip as bad-settings', async (context) => {
  const tiny = await createTinyRun();
  context.after(() => tiny.remove());
  const data = join(tiny.directory, 'notes.jsonl');
  const notes = Array.from({ length: 200 }, (_, index) =>
    JSON.stringify({ text: `note ${index} of a patient` }),
  );
  writeFileSync(data, notes.join('\n'));
  const config = {
    ...loopback,
    directory: tiny.store(0),
    data: [data],
    trainer: [process.execPath, join(import.meta.dirname, 'idle-trainer.ts')],
    privacy: { epsilon: 8, delta: 1e-4, unit: 'document' },
  };
  await assert.rejects(
    createPeer({ config }).then((peer) => peer.finished.finally(() => peer.stop())),
    { name: 'PeerError', code: 'bad-settings', message: /does not clip .*--no-trainer/ },
  );
});
