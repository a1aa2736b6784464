import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { minute } from '@murmuration/base';
import { createEngine } from '@murmuration/engine';
import { withPorts } from '@murmuration/peer';
import { join as joinRun, train } from '@murmuration/run';
import { bounded } from '../bounded.ts';
import { until } from '../until.ts';
import { inWorld } from '../world/world.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const rows = Array.from({ length: 200 }, (_, at) => `${(at * 7) % 31},${at % 3 ? 'yes' : 'no'}`);
const table = ['dose,cured', ...rows].join('\n');

/** Returns the engine's last round when the peer finishes, if applying round 2 takes `applyMs`. */
const roundAtFinish = (applyMs: number) =>
  inWorld(async (world) => {
    const machine = world.machine('site');
    const [directory, file] = ['peer', 'rows.csv'].map((each) => join(machine.home, each));
    writeFileSync(file, table);
    let applied = 0;
    async function slow(init) {
      const engine = await createEngine(init);
      async function apply(...inputs) {
        if (applied === 1) await world.wait(applyMs);
        await engine.apply(...inputs);
        applied++;
      }
      return { ...engine, apply };
    }
    const request = { ...peerOptions, device: 'cpu', directory, data: [file], label: 'cured', rounds: 2 };
    const { peer } = await machine.spawn().run(() => withPorts({ createEngine: slow }, () => train(request)));
    await peer.finished;
    return applied;
  });

test('a peer finishes only when its engine has applied the last round', async () => {
  assert.equal(await roundAtFinish(2 * minute), 2);
});

test('a peer does not wait forever for the last round', async () => {
  assert.equal(await roundAtFinish(50 * minute), 1);
});

test('a peer reports no failed dial of a founder that left after the last round', bounded, async (t) => {
  enterFolder(t);
  writeFileSync('rows.csv', table);
  const stays = { ...peerOptions, serves: true };
  const founder = await train({ ...stays, data: ['rows.csv'], label: 'cured', rounds: 2 });
  t.after(() => founder.peer.stop());
  const { peer } = await joinRun(founder.link, { ...stays, directory: 'friend', role: 'observer' });
  t.after(() => peer.stop());
  await until('the run has ended', () => peer.status().phase === 'ended');
  const kinds: string[] = [];
  peer.on(({ kind }) => kinds.push(kind));
  await founder.peer.stop();
  const isRefused = () => peer.status().surroundings.dialled?.some(({ outcome }) => outcome === 'refused');
  await until('its dial is refused', () => isRefused() === true);
  await peer.stop();
  assert.ok(!kinds.includes('dialled'), kinds.join());
});
