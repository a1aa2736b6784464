import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { textModel } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { exclude, found, peerOf, RunError } from '../../src/index.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-exclude-'));
after(() => rmSync(directory, { recursive: true }));
const folder = (name: string): string => join(directory, name);
const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });

const says =
  (words: RegExp) =>
  (error: unknown): boolean =>
    error instanceof RunError && error.code === 'bad-option' && words.test(error.message);

test('exclude and readmit work while somebody else has the folder, and add up', async () => {
  const first = folder('first');
  const { peer: founder } = await found({ directory: first, name: 'ours', model });
  const [guest, other] = [peerOf(folder('guest')), peerOf(folder('other'))];
  const running = openStore({ directory: first });
  const state = await exclude({ directory: first, peer: guest });
  assert.deepEqual(state, { peer: guest, excluded: true, by: [founder], needed: 1, mayStall: true });
  await exclude({ directory: first, peer: other });
  assert.deepEqual(await exclude({ directory: first, peer: guest }), state);
  assert.equal((await exclude({ directory: first, peer: guest, readmit: true })).excluded, false);
  assert.equal((await exclude({ directory: first, peer: other })).excluded, true);
  running.close();
});

test('exclude tells of lost members only where a member is excluded', async () => {
  const first = folder('with a roster');
  const { peer: founder } = await found({ directory: first, name: 'ours', model });
  const [member, guest] = [peerOf(folder('a member')), peerOf(folder('no member'))];
  const store = openStore({ directory: first });
  const last = { timeMs: Date.now(), status: { members: 2 }, roster: [founder, member] };
  store.putSetting('status', new TextEncoder().encode(JSON.stringify(last)));
  store.close();
  assert.equal((await exclude({ directory: first, peer: guest })).mayStall, false);
  assert.equal((await exclude({ directory: first, peer: member })).mayStall, true);
});

test('exclude says who may do it, and to whom', async () => {
  const first = folder('of two');
  const second = peerOf(folder('second'));
  const { runId } = await found({ directory: first, name: 'ours', model, coFounders: [second] });
  await assert.rejects(exclude({ directory: first, peer: second }), says(/is a founder.*recover --keep/));
  await assert.rejects(exclude({ directory: first, peer: 'nobody' }), /peer id/);
  const guest = openStore({ directory: folder('a guest'), runId });
  guest.close();
  await assert.rejects(exclude({ directory: folder('a guest'), peer: second }), RunError);
});
