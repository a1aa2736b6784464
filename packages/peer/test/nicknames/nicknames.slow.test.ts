import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../../test/virtual-test.ts';
import { knownNicknames, type PeerId } from '../../src/index.ts';
import { createStage, type StagedPeer } from '../stage.ts';

virtualTest(
  'a nickname reaches a late peer that has no connection to its owner, and so does its removal',
  async (t) => {
    const { run, start } = await createStage(t, { rounds: 1 });
    const observer = { role: 'observer', data: [] as string[] } as const;
    const heard = ({ events, until }: StagedPeer, peer: PeerId, nickname: string | null): Promise<void> =>
      until(() =>
        events.some((one) => one.kind === 'nickname' && one.peer === peer && one.nickname === nickname),
      );
    const middle = await start();
    const allow = join(run.directory, 'allow');
    writeFileSync(allow, middle.peer.id);
    const behind = { ...observer, allow, bootstrap: middle.peer.addresses() };
    const ana = await start({ ...behind, nickname: 'Ана' }, 1);
    await heard(middle, ana.peer.id, 'Ана');
    const late = await start({ ...behind, nickname: '山田' }, 2);
    await Promise.all([heard(late, ana.peer.id, 'Ана'), heard(ana, late.peer.id, '山田')]);
    await ana.peer.stop();
    await start({ ...behind, nickname: null }, 1);
    await heard(late, ana.peer.id, null);
    assert.ok(!late.events.some((event) => event.kind === 'connected' && event.peer === ana.peer.id));
    await middle.peer.stop();
    const store = openStore({ directory: run.store(0), readOnly: true });
    const stored = [...knownNicknames(store)];
    store.close();
    assert.deepEqual(stored, [[late.peer.id, '山田']]);
  },
);
