/** A peer's data files, and their protection, change while it waits or follows an amendment. */
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { noteProtected } from '@murmuration/budget';
import { createPeer, type Peer, type PeerEvent } from '@murmuration/peer';
import { acceptAmendment, amend, train } from '@murmuration/run';
import { privacyLedger } from '../../packages/peer/src/privacy/ledger-folder.ts';
import { loopback } from '../../packages/peer/test/tiny-run.ts';
import { discardUnused } from '../../packages/run/src/operate/remove-folder.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { enterFolder, peerOptions } from '../train/local-peer.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { amendableRun, confirm } from './amended-run.ts';

const bounded = { timeout: 300_000 };
const guarantee = { epsilon: 8, delta: 1e-6, unit: 'document' };

const lines = (count: number, record: (at: number) => object): string =>
  Array.from({ length: count }, (_, at) => `${JSON.stringify(record(at))}\n`).join('');

/** Returns a wait for the next event of some kinds, after the one that it found before. */
function reader(peer: Peer, events: readonly PeerEvent[]) {
  let failure: unknown;
  let at = 0;
  peer.finished.catch((error) => {
    failure = error;
  });
  return async (...kinds: PeerEvent['kind'][]) => {
    const place = (): number => events.findIndex(({ kind }, index) => index >= at && kinds.includes(kind));
    await until(kinds.join(' or '), () => assert.ifError(failure) ?? place() >= 0);
    at = place() + 1;
    return events[at - 1];
  };
}

virtualTest('a founder whose data became unusable stays paused through an amendment', async (t) => {
  enterFolder(t);
  const chats = (sentences: number): string =>
    lines(40, (at) => ({
      messages: [
        { role: 'user', content: `Note ${at}? `.repeat(sentences) },
        { role: 'assistant', content: `It has ${at ** 2} mills. `.repeat(sentences) },
      ],
    }));
  await writeTinyChatModel('model', chats(1));
  const events: PeerEvent[] = [];
  const request = {
    ...peerOptions,
    model: './model',
    data: ['chats.jsonl'],
    rounds: 10_000,
    steps: 2,
    batch: 2,
  };
  writeFileSync('chats.jsonl', chats(1));
  const { peer } = await train({ ...request, onEvent: (event) => events.push(event) });
  try {
    const next = reader(peer, events);
    await next('certified');
    writeFileSync('chats.jsonl', chats(300));
    await next('data-unusable');
    await next('opened');
    cpSync('chats.jsonl', 'peer/amended/mine.jsonl');
    await amend({ directory: 'peer', learningRate: 0.001, confirm });
    await next('amended');
    await next('opened').finally(() => assert.ok(existsSync('peer/key'), 'the key is gone'));
    await until('it votes', () => peer.status().votes);
    assert.equal(peer.status().rests?.reason, 'data');
    writeFileSync('chats.jsonl', chats(1));
    await next('trains-on');
    await next('contributed');
  } finally {
    await peer.stop();
  }
  discardUnused('peer', true);
  assert.ok(existsSync('peer/key') && existsSync('peer/amended/mine.jsonl'));
});

/** A plain run, a folder of public text, and a file that is not yet protected. */
async function setUp(t: TestContext) {
  const { run, start } = await amendableRun(t, { trusted: { earlyStopping: false } });
  const [folder, secret] = ['data', 'secret.jsonl'].map((name) => join(run.directory, name));
  t.after(() => rmSync(join(privacyLedger(), 'protected.jsonl'), { force: true }));
  mkdirSync(folder);
  cpSync(run.text, join(folder, 'public.txt'));
  writeFileSync(
    secret,
    lines(300, (at) => ({ text: `Patient ${at} has finding ${at ** 3}` })),
  );
  const copy = join(folder, 'copy.jsonl');
  const protect = (): void => noteProtected(privacyLedger(), [secret], guarantee);
  return { run, start, data: [folder], copy, protect, arrive: () => cpSync(secret, copy) };
}

async function assertRefuses(next: ReturnType<typeof reader>): Promise<void> {
  const { kind, reason = kind } = await next('data-unusable', 'contributed');
  assert.match(reason, /is protected by differential privacy/);
  await next('opened');
}

virtualTest('protected data that arrive while a peer waits for consent are refused', async (t) => {
  const { start, data, protect, arrive } = await setUp(t);
  protect();
  const founder = await start(0);
  const friend = await start(1, founder.link, { data });
  await friend.contributes();
  await founder.amend({ weights: 'samples' });
  await friend.needs('consent');
  arrive();
  await acceptAmendment({ directory: friend.directory, confirm });
  const next = reader(friend.peer, friend.events);
  await next('amended');
  await assertRefuses(next);
});

virtualTest('data that become protected while a peer waits for its run are refused', async (t) => {
  const { run, data, protect, arrive } = await setUp(t);
  arrive();
  const events: PeerEvent[] = [];
  const peer = await createPeer(
    { config: { ...loopback, directory: run.store(0), data } },
    { onEvent: (event) => events.push(event) && event.kind === 'listening' && protect() },
  );
  await assertRefuses(reader(peer, events)).finally(() => peer.stop());
});

test('data that become protected while an engine reads them are refused', bounded, async (t) => {
  const { start, data, protect, arrive } = await setUp(t);
  arrive();
  subscribe('child_process', protect);
  t.after(() => unsubscribe('child_process', protect));
  const { peer, events } = await start(0, {}, { data });
  await assertRefuses(reader(peer, events));
  assert.ok(!events.some(({ kind }) => kind === 'documents'));
});

virtualTest('an open engine gives up data that become protected, until they are removed', async (t) => {
  const { start, data, copy, protect, arrive } = await setUp(t);
  arrive();
  const { peer, events } = await start(0, {}, { data });
  peer.pause();
  const next = reader(peer, events);
  await next('opened');
  protect();
  await assertRefuses(next);
  peer.resume();
  assert.equal(peer.status().rests?.reason, 'data');
  rmSync(copy);
  await next('contributed');
});
