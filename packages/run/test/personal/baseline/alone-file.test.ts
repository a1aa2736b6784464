import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  type AloneLine,
  addAlone,
  aloneRounds,
  doneBy,
  parseAlone,
  readAlone,
  writeAlone,
} from '../../../src/personal/baseline/alone-file.ts';

const lines: readonly AloneLine[] = [
  { round: 2, steps: 10, norm: 1 },
  { round: 2, loss: 3.5, sample: 7 },
  { round: 3, steps: 20, norm: 0 },
  { round: 3, loss: 3, sample: 8, set: '/texts/"fr"\n' },
  { round: 9, steps: 30, norm: 1 },
  { round: 9, loss: 2, sample: 7 },
];

test('parseAlone reads what was written before a crash, wherever that cut the file', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-alone-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  assert.deepEqual(readAlone(directory), []);
  writeAlone(directory, lines.slice(0, 1));
  for (const line of lines.slice(1)) addAlone(directory, line);
  assert.deepEqual(readAlone(directory), lines);
  const path = join(directory, 'alone', 'curve.jsonl');
  const text = readFileSync(path, 'utf8');
  for (let length = 0; length <= text.length; length++) {
    const whole = text.slice(0, length).split('\n').length - 1;
    assert.deepEqual(parseAlone(text.slice(0, length)), lines.slice(0, whole), `${length} characters`);
  }
  writeFileSync(path, `${text}\0\0\0\n{"round":10,"steps":40}\n`);
  assert.deepEqual(readAlone(directory), lines, 'what follows a hole is not trusted');
});

test('doneBy forgets the rounds that an engine has lost, with their measurements', () => {
  assert.deepEqual(doneBy(lines, 3), lines);
  assert.deepEqual(doneBy(lines, 4), lines);
  assert.deepEqual(doneBy(lines, 2), lines.slice(0, 4));
  assert.deepEqual(doneBy(lines, 1), lines.slice(0, 2));
  assert.deepEqual(doneBy(lines, 0), []);
});

test('aloneRounds takes only what was measured on the same samples', () => {
  assert.deepEqual(aloneRounds(lines, undefined, 7), [
    { round: 2, loss: 3.5 },
    { round: 9, loss: 2 },
  ]);
  assert.deepEqual(aloneRounds(lines, '/texts/"fr"\n', 8), [{ round: 3, loss: 3 }]);
  assert.deepEqual(aloneRounds(lines, '/texts/"fr"\n', 7), []);
});
