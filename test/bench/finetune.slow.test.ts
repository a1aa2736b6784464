/** The benchmark `finetune` on a llama of some thousand weights: what it measures, not how well that one learns. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { byteTokenizer } from '@murmuration/tokenizer';
import { readFixture } from '../../packages/checkpoints/test/setting.ts';
import { converse } from '../../scripts/bench/finetune/conversations.ts';
import { play } from '../../scripts/bench/finetune/play.ts';
import { type KindOfText, writeKind } from '../../scripts/bench/finetune/texts.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-finetune-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));

/** Some seconds' worth: peers say once a second where they are. */
const rounds = 40;

test('play compares what peers teach together, alone and in one place', { timeout: 280_000 }, async () => {
  const model = join(folder, 'llama');
  mkdirSync(model);
  for (const [name, bytes] of readFixture('llama')) writeFileSync(join(model, name), bytes);
  const texts = ['abc', 'def', 'ghi'].map((letters): KindOfText => {
    const line = (_: unknown, index: number): string => `${letters} ${index} ${letters.repeat(5)}\n`;
    const pieces = Array.from({ length: 400 }, line);
    const lengths = { training: 3_000, heldOut: 300 };
    return writeKind(join(folder, letters), letters, pieces, lengths, byteTokenizer);
  });
  const told: string[] = [];
  const { before, common, alone, onePlace, gapPercent, ...figures } = await play({
    ...{ directory: join(folder, 'run'), model, texts, context: 16, batch: 2, rounds },
    settings: ['--learning-rate', '0.01'],
    tell: (what) => told.push(what),
  });
  assert.deepEqual(Object.keys(alone), ['abc', 'def', 'ghi']);
  for (const losses of [common, onePlace, ...Object.values(alone)]) {
    assert.deepEqual(Object.keys(losses), ['abc', 'def', 'ghi']);
    assert.notDeepEqual(losses, before);
  }
  assert.ok((common.abc ?? 0) < (before.abc ?? 0), `${common.abc} < ${before.abc}`);
  assert.ok(Math.abs(gapPercent) < 100, `${gapPercent}`);
  assert.ok(Object.values(figures).every((figure) => figure > 0));
  assert.ok(told.includes(`round ${rounds} of ${rounds}`), told.join());
});

test('converse answers by what is known of a country', () => {
  const country = {
    ...{ name: 'Austria', native: 'Österreich', capital: 'Vienna', continent: 'EU' },
    ...{ currency: ['EUR'], languages: ['de'], phone: [43] },
  };
  const names = { currencies: { EUR: 'Euro' }, languages: { de: 'German' }, continents: { EU: 'Europe' } };
  const messages = converse(country, names, createRandom('a'));
  assert.deepEqual(messages, converse(country, names, createRandom('a')));
  assert.deepEqual(
    messages.map(({ role }) => role),
    ['system', ...Array.from({ length: 4 }, () => ['user', 'assistant']).flat()],
  );
  const said = messages.map(({ content }) => content).join('\n');
  for (const fact of ['Austria', 'Österreich', 'Vienna', 'Europe', 'Euro', 'German', '+43'])
    assert.ok(said.includes(fact), fact);
});
