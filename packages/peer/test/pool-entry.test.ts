import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeRunConfig } from '@murmuration/base';
import { deltaBytesMax } from '@murmuration/delta';
import { createInvitation, type InvitedRole, signInvitation } from '@murmuration/protocol';
import { openStore, type Store } from '@murmuration/store';
import { invitationSetting } from '../src/connecting/stored-invitation.ts';
import { defaultPools } from '../src/founding/pool-settings.ts';
import { parsePeerConfig } from '../src/index.ts';
import { checkHost } from '../src/pool/check-pool.ts';
import { checkEntry } from '../src/running/check-entry.ts';
import { createTinyRun } from './tiny-run.ts';

test('defaultPools gives GPT-2 rounds of five minutes', () => {
  const deltaBytes = deltaBytesMax(124e6, { k: 64, bits: 1 });
  assert.equal(defaultPools({ weights: 124e6, stepTokens: 8 * 1_024, deltaBytes }).roundMs, 300_000);
});

test("checkEntry takes a host's invitation of a volunteer, and checkHost lets only members host", async (t) => {
  const { runId, ...tiny } = await createTinyRun({ pools: {} });
  const open = (index: number): Store => openStore({ directory: tiny.store(index) });
  const [founder, host, store] = [open(0), open(1), open(2)];
  t.after(() => {
    for (const each of [founder, host, store]) each.close();
    tiny.remove();
  });
  const run = decodeRunConfig((await founder.getBlob(runId)) as Uint8Array);
  const { pools: _, ...plain } = run;
  function enter({ identity }: Store, role: InvitedRole, pool: number, settings = run): void {
    const terms = createInvitation({ runId, guest: store.identity.peer, role, expires: 9, uses: 1 });
    store.putSetting(
      invitationSetting,
      signInvitation(terms, identity.peer, (bytes) => identity.sign(bytes)),
    );
    const config = parsePeerConfig({ directory: store.directory, data: [tiny.text], pool });
    if (pool) checkHost(settings, store, config);
    checkEntry(
      settings,
      { runId, config, store, privacyBefore: null, promise: assert.fail },
      () => undefined,
    );
  }
  enter(host, 'guest', 0);
  enter(founder, 'member', 4);
  assert.throws(() => enter(host, 'guest', 0, plain), /non-founder/);
  assert.throws(() => enter(host, 'member', 0), /non-founder/);
  assert.throws(() => enter(founder, 'guest', 4), /only members host.*murmur invite/);
  assert.throws(() => enter(founder, 'member', 4, plain), /has no pools/);
});
