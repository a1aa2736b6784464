import assert from 'node:assert/strict';
import { test } from 'node:test';
import { join, startPeer, train, verify } from '@murmuration/run';
import { bounded } from '../bounded.ts';
import { writeFiles } from '../image-files.ts';
import { spokenWords, writeTinyWhisper } from '../tiny-whisper.ts';
import { enterFolder, peerOptions } from '../train/local-peer.ts';
import { until } from '../until.ts';

test('a site trains on speech without a quorum, and shares that at the next meeting', bounded, async (t) => {
  await writeFiles(enterFolder(t), spokenWords());
  await writeTinyWhisper('model');
  const events = [];
  const sent = () => events.find(({ kind }) => kind === 'offline-steps-sent');
  const founder = await train({ ...peerOptions, model: 'model', data: ['train'], minPeers: 2, rounds: 200 });
  t.after(() => founder.peer.stop());
  const own = { ...peerOptions, directory: 'friend', data: ['test'], onEvent: (event) => events.push(event) };
  const { peer: friend } = await join(founder.link, own);
  t.after(() => friend.stop());
  await until('the friend contributes', () => events.some(({ kind, own }) => kind === 'certified' && own));
  await founder.peer.stop();
  await until('the friend trains alone', () => friend.status().withoutQuorum?.steps > 20);
  const back = await startPeer({ ...peerOptions, bootstrap: friend.addresses() });
  t.after(() => back.stop());
  await until(
    'its steps are certified',
    () => sent() && events.slice(events.indexOf(sent())).some(({ kind, own }) => kind === 'certified' && own),
  );
  await Promise.all([back.stop(), friend.stop()]);
  assert.ok(sent().steps > 20);
  assert.ok((await verify({ directory: 'friend' })).tokens > 4 * sent().steps);
});
