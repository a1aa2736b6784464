import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import {
  exampleRun,
  type PeerId,
  parseRunConfig,
  peerIdOf,
  runDigest,
  runIdOf,
  sha256,
} from '@murmuration/base';
import { signExclusion } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { until } from '../../../../test/until.ts';
import { readCommand, writeCommand } from '../../src/commands/commands.ts';
import { Admission } from '../../src/connecting/admission.ts';
import { excludedPeers } from '../../src/connecting/stored-exclusions.ts';
import type { PeerEvent } from '../../src/index.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-admission-'));
after(() => rmSync(folder, { recursive: true }));

const founder = openStore({ directory: join(folder, 'founder') });
after(() => founder.close());
const [guest, friend] = [1, 2].map((byte) => peerIdOf(sha256(Uint8Array.of(byte)))) as [PeerId, PeerId];
const run = parseRunConfig({ ...exampleRun, founders: [founder.identity.peer] });

const says = (state: 'excluded' | 'readmitted', number: number): Uint8Array =>
  signExclusion(
    { run: runDigest(runIdOf(run)), founder: founder.identity.peer, peer: guest, state, number },
    (message) => founder.identity.sign(message),
  );

/** The admission of a peer of its own, connected to guest and friend, and what it does to them in order. */
function admissionOf(t: TestContext, name: string) {
  const store = openStore({ directory: join(folder, name) });
  const deeds: string[] = [];
  const events: PeerEvent[] = [];
  const admission = new Admission({ allow: null, store, onEvent: (event) => events.push(event) });
  t.after(() => store.close());
  admission.start({
    connected: () => [friend, guest],
    dropRefused: () => deeds.push('drop'),
    exchangeNotices: async (peer) => void deeds.push(peer === guest ? 'guest' : 'friend'),
  });
  return { admission, store, deeds, events };
}

test('Admission hears founders once they are known, tells the excluded first, and then disconnects them', async (t) => {
  const { admission, store, deeds, events } = admissionOf(t, 'hears');
  assert.equal(admission.notices.take(friend, [says('excluded', 1)]), true);
  assert.equal(admission.admits(guest), true);
  admission.open(run);
  await until('nobody is excluded yet', () => deeds.includes('drop'));
  deeds.length = 0;

  assert.equal(admission.notices.take(friend, [Uint8Array.of(1), says('excluded', 1)]), true);
  assert.deepEqual(
    [admission.admits(guest), admission.hears(guest), admission.admits(friend)],
    [false, false, true],
  );
  await until('it is disconnected', () => deeds.includes('drop'));
  assert.deepEqual(deeds, ['guest', 'friend', 'drop']);
  assert.deepEqual(events.at(-1), {
    kind: 'excluded',
    peer: guest,
    excluded: true,
    by: [founder.identity.peer],
  });
  assert.deepEqual(excludedPeers(store), [guest]);
  assert.deepEqual(admission.notices.list(), [says('excluded', 1)]);

  admission.notices.take(friend, [says('readmitted', 2)]);
  assert.equal(admission.admits(guest), true);
  const forged = says('excluded', 3);
  forged[forged.length - 1] = (forged.at(-1) ?? 0) ^ 1;
  assert.equal(admission.notices.take(friend, [forged]), false);
  assert.equal(admission.admits(guest), true);
});

test('Admission reads what its owner signs while it runs, and remembers it', async (t) => {
  const { admission, store } = admissionOf(t, 'reads');
  admission.open(run);
  writeCommand(store.directory, 'exclusions', [says('excluded', 1)]);
  admission.take(readCommand(store.directory, 'exclusions') ?? []);
  await until('the file is read', () => !admission.admits(guest));
  const again = new Admission({ allow: null, store, onEvent: () => undefined });
  assert.equal(again.admits(guest), false);
  again.open(run);
  assert.equal(again.admits(guest), false);
});
