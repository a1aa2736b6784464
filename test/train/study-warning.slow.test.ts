import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { join, planTraining, train } from '@murmuration/run';
import { layRows } from '../../packages/cli/src/terminal/lay-rows.ts';
import { createPeerLog } from '../../packages/cli/src/terminal/peer-log.ts';
import { planRows } from '../../packages/cli/src/train/plan-rows.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const sentence = 'Grandmother hides spare keys beneath yellow flowerpots .';
const warning = /warning .*everybody with the model can read/;
const data = ['notes.txt'];

async function prepare(t) {
  enterFolder(t);
  writeFileSync('notes.txt', sentence);
  await writeTinyChatModel('model', `${sentence} What Who is the a of in to and ?`);
}

test('the plan warns that the model quotes study material, and only if there is any', async (t) => {
  await prepare(t);
  const linesOf = async (more) =>
    layRows(
      planRows(
        await planTraining({ ...peerOptions, model: 'model', data, memorize: true, ...more }),
        'privacy' in more,
      ),
      79,
    );
  const lines = await linesOf({});
  assert.match(lines.join('\n'), warning);
  assert.ok(lines.every(({ length }) => length < 80));
  for (const more of [
    { memorize: undefined },
    { replay: 0 },
    { memorize: undefined, privacy: { epsilon: 8, delta: 1e-6, unit: 'document' } },
  ])
    assert.doesNotMatch((await linesOf(more)).join('\n'), warning);
});

virtualTest('a peer that joins warns before it trains, and again when its files change', async (t) => {
  await prepare(t);
  const done = new AbortController();
  const options = { ...peerOptions, signal: done.signal };
  const founder = await train({ ...options, model: 'model', role: 'observer', minPeers: 2 });
  const lines = [];
  const { show } = createPeerLog({ output: { write: (line) => lines.push(line) } });
  const friend = await join(founder.link, {
    ...options,
    directory: 'friend',
    data,
    memorize: true,
    onEvent: show,
  });
  const count = (pattern) => lines.filter((line) => pattern.test(line)).length;
  try {
    await until('the model is open', () => count(/running on/) > 0);
    assert.match(lines.join('').split('running on')[0], warning);
    writeFileSync('notes.txt', `${sentence}\n\nGrandmother hides yellow keys beneath the flowerpots .`);
    await until('the change is read', () => count(/study material: /) === 2);
    assert.equal(count(warning), 2);
  } finally {
    done.abort();
    await Promise.all([founder.peer.finished, friend.peer.finished]);
  }
});
