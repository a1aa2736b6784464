import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createPeer, lastStatus } from '@murmuration/peer';
import { amend, backUp, join, restore, train } from '@murmuration/run';
import { volunteerParts } from '../packages/cli/src/words/pool-in-words.ts';
import { laterRounds } from '../packages/peer/src/defaults.ts';
import { amendableRun, inStore } from './amend/amended-run.ts';
import { until } from './until.ts';
import { virtualTest } from './virtual-test.ts';
import { inWorld } from './world/world.ts';

const run = { width: 16, layers: 1, heads: 1, context: 32, batch: 2, steps: 2, rounds: 1000 };
const pool = { pool: 2, minRound: 5 };
const reaches = (peer, round) => until(`round ${round}`, () => peer.status().round >= round);
const advances = (peer, rounds) => reaches(peer, peer.status().round + rounds);
const start = (directory, init = {}) => createPeer({ config: { directory }, ...init });

function owner(directory) {
  const text = `${directory}.txt`;
  writeFileSync(
    text,
    Array.from({ length: 400 }, (_, line) => `${directory.at(-1)} ${line * 7919}`).join('\n'),
  );
  return {
    directory,
    data: [text],
    listen: ['/ip4/127.0.0.1/tcp/0'],
    mdns: false,
    device: 'cpu',
    threads: 1,
  };
}

/** The only member is lost some rounds after its backup, which is restored into `directory`. */
async function loseHost(
  folder,
  { settings = pool, role = 'guest', isEarly = false, change = undefined } = {},
) {
  const [file, directory, original] = [`${folder}/backup`, `${folder}/restored`, `${folder}/host`];
  const host = await train({ ...owner(original), ...run, ...settings });
  await reaches(host.peer, 1);
  if (isEarly) await backUp({ directory: original, file });
  const { peer } = await join(host.link, { ...owner(`${folder}/other`), role });
  await reaches(peer, host.peer.status().round + 4);
  if (!settings.pool)
    await until('the status is saved', () => inStore(original, (store) => lastStatus(store).met.length > 0));
  if (!isEarly) await backUp({ directory: original, file });
  if (change) await amend({ directory: original, ...change, confirm: async () => true });
  await advances(peer, 3);
  await host.peer.stop();
  await restore({ directory, file });
  return { peer, directory, link: host.link };
}

for (const [what, story] of Object.entries({
  'its later rounds': {},
  'an amended run': { change: { learningRate: 0.0007 } },
  'the rounds of a volunteer that it does not know': { isEarly: true },
}))
  test(`a restored host fetches ${what}, and its volunteer's credit`, () =>
    inWorld(async ({ folder }) => {
      const { peer, directory } = await loseHost(folder, story);
      const credit = () => peer.status().volunteer.mergedDeltas;
      const before = credit();
      const host = await start(directory);
      await until('the volunteer contributes', () => credit() > before + 1);
      assert.equal(host.status().pool.mergedDeltas, credit());
    }));

virtualTest('a restored host that is far behind gets a snapshot from its volunteer', async (t) => {
  const { run, start } = await amendableRun(t, {
    pools: { roundMs: 500 },
    snapshotEvery: 8,
    k: 1024,
    bits: 8,
  });
  const host = await start(0, {}, { pool: 1 });
  const volunteer = await start(1, host.link);
  const file = `${host.directory}.backup`;
  await volunteer.reaches(4);
  await backUp({ directory: host.directory, file });
  await volunteer.reaches(26);
  await host.peer.stop();
  await restore({ directory: run.store(2), file });
  const { events } = await start(2);
  await volunteer.reaches(30);
  assert.ok(events.some(({ kind }) => kind === 'installed'));
});

for (const [who, story] of Object.entries({
  volunteer: {},
  observer: { settings: { strangers: true }, role: 'observer' },
}))
  test(`a restored only member waits for its ${who}, despite a restart, a copy and a newcomer`, () =>
    inWorld(async (world) => {
      const { folder } = world;
      const { peer, directory, link } = await loseHost(folder, story);
      const last = peer.status().round;
      await peer.stop();
      const first = await start(directory);
      await until('it runs', () => first.status().phase === 'running');
      await first.stop();
      cpSync(directory, `${folder}/copy`, { recursive: true });
      const host = await start(`${folder}/copy`);
      const newcomer = await join(link, owner(`${folder}/new`));
      await world.wait(1.5 * laterRounds.graceMs);
      assert.equal(host.status().rests?.reason, 'restored');
      assert.ok(host.status().round < last);
      await newcomer.peer.stop();
      await reaches(await start(`${folder}/other`), last + 3);
    }));

test('with `fork`, a volunteer keeps the rounds that its restored host has lost, and reports that', () =>
  inWorld(async ({ folder }) => {
    const { peer, directory } = await loseHost(folder);
    const { round } = peer.status();
    await start(directory, { fork: true });
    await until('it notices', () => peer.status().volunteer.isForked);
    assert.match(volunteerParts(peer.status().volunteer).join(), /restored.*new --store/);
    assert.match(volunteerParts({ state: 'resting', isForked: true }).join(), /of the others.*new --store/);
    assert.equal(peer.status().round, round);
  }));

test('the restored founder of a trusted run waits for as long as nobody comes', () =>
  inWorld(async (world) => {
    const { folder } = world;
    const { peer, directory } = await loseHost(folder, { settings: {} });
    const { round } = peer.status();
    await peer.stop();
    const founder = await start(directory);
    await world.wait(2 * laterRounds.graceMs);
    assert.equal(founder.status().rests?.reason, 'restored');
    await start(`${folder}/other`);
    await reaches(founder, round + 1);
  }));
