import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkTrainer } from '../src/check-trainer.ts';
import { type PeerConfigInput, parsePeerConfig } from '../src/peer-config.ts';

const check = (config: Partial<PeerConfigInput>, platform: NodeJS.Platform = 'linux') =>
  checkTrainer(parsePeerConfig({ directory: 'x', data: ['y'], ...config }), platform);

test('checkTrainer refuses what no program can do, and says what to leave out', () => {
  const trainer = ['torch'];
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
  check({ trainer, launch: ['torchrun'] });
  check({ trainer: null, launch: null });
  assert.throws(() => check({ launch: ['torchrun'] }), /launch: expected the trainer .* --trainer torch/);
  check({ trainer, privacy });
  assert.throws(() => check({ trainer }, 'win32'), /expected Linux or macOS/);
});

test('checkTrainer has nothing against the trainer of a peer that only follows', () => {
  check({ trainer: ['torch'], role: 'observer' }, 'win32');
});
