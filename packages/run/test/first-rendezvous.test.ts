import assert from 'node:assert/strict';
import { test } from 'node:test';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { firstRendezvous } from '../src/train/first-rendezvous.ts';
import { tasks } from '../src/train/tasks/tasks.ts';

test('only a new language or speech model without differential privacy gets rendezvous unasked', (t) => {
  const request = { directory: temporaryFolder(t), model: 'model' };
  const { env } = process;
  process.env = { MURMUR_RENDEZVOUS: '127.0.0.1:9' };
  t.after(() => Object.assign(process, { env }));
  const tasksWith = (more: object) =>
    ['resume', ...Object.keys(tasks)]
      .filter((task) => firstRendezvous({ ...request, ...more }, task).length > 0)
      .sort();
  assert.deepEqual(tasksWith({}), ['fine-tune', 'part', 'pretrain', 'speech']);
  assert.deepEqual(tasksWith({ askPrivacy: {} }), []);
  assert.deepEqual(tasksWith({ part: {}, model: undefined }), [], 'a later part of a model without it');
});
