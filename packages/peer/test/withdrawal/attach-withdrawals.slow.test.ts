import assert from 'node:assert/strict';
import { createPrivateKey, createPublicKey, hash, sign } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { cidOf, decodeCbor, peerIdOf, runDigest } from '@murmuration/base';
import { signWithdrawal } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { statementsMax } from '../../src/defaults.ts';
import { isStricter, pastChoices } from '../../src/memorizing/past-choices.ts';
import { withdrawnPeers } from '../../src/memorizing/stored-withdrawals.ts';
import { leavingKinds } from '../../src/sent/leaving-kinds.ts';
import { absenceOf } from '../../src/session/absent-peers.ts';
import { attachWithdrawals } from '../../src/withdrawal/attach-withdrawals.ts';

const runId = cidOf(Uint8Array.of(1), 'dag-cbor');
const run = runDigest(runId);

function keyOf(name: string) {
  const der = Buffer.from(`302e020100300506032b657004220420${hash('sha256', name)}`, 'hex');
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  return {
    peer: peerIdOf(createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(-32)),
    sign: (message: Uint8Array) => Uint8Array.from(sign(null, message, key)),
  };
}
const [owner, neighbor] = ['owner', 'neighbor'].map(keyOf);
const request = signWithdrawal(run, owner);

function setUp(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-withdrawals-'));
  const store = openStore({ directory });
  t.after(() => {
    store.close();
    rmSync(directory, { recursive: true });
  });
  const view = { roster: { members: [], guests: [] }, head: { height: 50 }, tokens: 9 };
  const exchanges = [];
  const { notices, look } = attachWithdrawals(runId, {
    store,
    onEvent() {},
    session: () => ({ view }),
    network: () => ({
      connected: () => [neighbor.peer],
      exchangeNotices: async (peer) => exchanges.push(peer),
    }),
  });
  return {
    store,
    view,
    exchanges,
    look,
    list: notices.list,
    take: (...all) => notices.take(neighbor.peer, all),
  };
}

test('a withdrawal keeps its bytes, and its fields are listed', () => {
  assert.equal(hash('sha256', request), '982aa3798bb3ca2d2ccc8b344afd32c1a298a02bc4ffbb43406d78708843ee36');
  const listed = Object.values(leavingKinds.withdrawal.fields).join(' ').split(' ');
  assert.deepEqual(Object.keys(decodeCbor(request)).sort(), listed.sort());
});

test('attachWithdrawals accepts no other signer, run or changed byte', (t) => {
  const { take, look, list } = setUp(t);
  assert.equal(take(signWithdrawal(run, { ...neighbor, peer: owner.peer })), false);
  assert.equal(take(signWithdrawal(new Uint8Array(32), owner)), false);
  for (const [at, byte] of request.entries()) take(request.with(at, byte ^ 1), request.subarray(0, at));
  look();
  assert.deepEqual(list(), []);
});

test('a withdrawal ends tagged and untagged replay at once', (t) => {
  const { take, list, store, view } = setUp(t);
  view.roster.guests.push({ peer: owner.peer, tokens: 5, seen: 1 });
  function state() {
    const settings = { lateHeights: 4, model: {}, initial: { seed: 'a' } };
    const { peers, allowsUntagged } = absenceOf(settings, view, {
      store,
      connected: [],
      formerVolunteers: [],
    });
    return [list().length, peers.length, allowsUntagged];
  }
  assert.deepEqual(state(), [0, 1, true]);
  take(request);
  assert.deepEqual(state(), [1, 0, false]);
});

test('a table full of strangers asks again for a new contributor, and takes back its own request', (t) => {
  const { take, look, store, view, exchanges } = setUp(t);
  const strangers = Array.from({ length: statementsMax }, (_, at) => signWithdrawal(run, keyOf(`${at}`)));
  take(...strangers, request);
  for (let looks = 0; looks < 20; looks++) look();
  view.roster.guests.push({ peer: owner.peer });
  look();
  assert.equal(exchanges.length, 2);
  take(request, ...strangers, signWithdrawal(run, store.identity));
  look();
  assert.deepEqual(withdrawnPeers(store).slice(statementsMax - 1), [owner.peer, store.identity.peer]);
  assert.ok('withdrawn' in pastChoices(store));
});

test('isStricter judges a data directory of an earlier version by its saved options', () => {
  const privacy = { epsilon: 8 };
  for (const [saved, now, expected] of [
    [{ memorize: true }, { memorize: false }, true],
    [{ memorize: true, privacy }, { privacy }, true],
    [{ memorize: false }, { privacy }, true],
    [{ privacy }, { privacy }, false],
    [{}, { memorize: false }, false],
    [{ memorize: true, data: [] }, { memorize: false }, false],
  ]) {
    const settings = { 'peer-config': Buffer.from(JSON.stringify({ data: ['notes'], ...saved })) };
    const past = pastChoices({
      getSetting: (key) => settings[key],
      lastHeight: () => 9,
      isOutdated: () => true,
    });
    assert.equal(isStricter(now, past), expected, JSON.stringify(saved));
  }
});
