/** The settings that each task chooses. After a deliberate change, run this file with `RECORD_PLANS=1`, and read the diff. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { planTraining } from '@murmuration/run';
import { tasks } from '../../packages/run/src/train/tasks/tasks.ts';
import { kinds, writeInputs } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const linesOf = (value, path: string[] = []): string[] =>
  value && typeof value === 'object' && !Array.isArray(value)
    ? Object.entries(value).flatMap(([key, each]) => linesOf(each, [...path, key]))
    : [`${path.join('.')} ${JSON.stringify(value)}`];

/** Random, or a property of the test's files. */
const unplanned = /^(nonce|founders|partOf|model|initial\.(tensors|seed)|data\.(tokenizer|columns))\b/;

test('every task has a row in kinds.ts', () => {
  assert.deepEqual(Object.keys(kinds).sort(), [...Object.keys(tasks), 'local-part'].sort());
});

for (const [name, kind] of Object.entries(kinds))
  test(`planTraining chooses the recorded settings for ${name}, and creates nothing`, async (t) => {
    await writeInputs(enterFolder(t), kind);
    const files = readdirSync('.');
    const data = ['train'];
    const founders = {
      plain: { data },
      private: { data, privacy: { epsilon: 30, delta: 1e-6, unit: kind.unit }, ...kind.declared },
      observer: { role: 'observer', ...kind.declared },
      'optionally private': { data, askPrivacy: { asked: null } },
    };
    let plain: string[] | undefined;
    let text = '';
    for (const [founder, request] of Object.entries(founders)) {
      if (!kind.unit && founder.includes('private')) continue;
      const { task, run } = await planTraining({
        ...peerOptions,
        ...kind.job,
        ...request,
        spare: ['spare.key'],
      });
      assert.equal(task, name === 'local-part' ? 'pretrain' : name);
      const lines = linesOf(run)
        .filter((line) => !unplanned.test(line))
        .sort();
      const removed = plain?.filter((line) => !lines.includes(line)).map((line) => `- ${line}`) ?? [];
      text += [`# ${founder}`, ...removed, ...lines.filter((line) => !plain?.includes(line)), ''].join('\n');
      plain ??= lines;
    }
    const record = join(import.meta.dirname, 'plans', `${name}.txt`);
    if (process.env.RECORD_PLANS) writeFileSync(record, text);
    assert.equal(text, readFileSync(record, 'utf8'));
    assert.deepEqual(readdirSync('.'), files);
  });
