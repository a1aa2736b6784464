/** Runs whose privacy budgets end long before their last round. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { minute } from '@murmuration/base';
import { amend, join, peerOf, stallIn, train } from '@murmuration/run';
import { stallInWords } from '../../packages/cli/src/words/stall-in-words.ts';
import { inWorld } from '../world/world.ts';
import { enterFolder, peerOptions } from './local-peer.ts';
import { writeSiteTable } from './site-tables.ts';

const privacy = { epsilon: 8, delta: 1e-6, unit: 'row' };
const table = { ...peerOptions, schema: 'example.csv', label: 'outcome', privacy };
const hub = { ...table, directory: 'hub', role: 'observer', serves: false };
const site = (name: string) => ({
  ...peerOptions,
  directory: name,
  data: [`${name}.csv`],
  privacy,
  serves: false,
});
const bounded = { timeoutMs: 10 * minute };

/** Building a status at each of `until`'s polls would cost more than the run. */
const untilStatus = (peer, holds) =>
  new Promise((resolve) => peer.on(({ status }) => status && holds(status) && resolve(status)));
const isSpent = ({ rests }) => rests?.reason === 'budget-spent';

function prepare(t): void {
  enterFolder(t);
  for (const name of ['a', 'b', 'c', 'example']) writeSiteTable(name);
}

async function startSite(world, link: string, name: string, options = {}) {
  const process = world.machine(name).spawn();
  const { peer } = await process.run(() => join(link, { ...site(name), ...options }));
  return {
    peer,
    pause: () => process.run(() => peer.pause()),
    resume: () => process.run(() => peer.resume()),
  };
}

async function assertSpent(directory: string, names: readonly string[]): Promise<void> {
  const stall = await stallIn(directory);
  assert.deepEqual(stall?.budgets, { spent: names.map(peerOf).sort(), awaited: [] });
  assert.match(stallInWords(stall, directory).join('\n'), /privacy budget is spent at.*murmur export/s);
}

test("a masked run finishes at every peer when one site's budget ends, also after its restart", (t) =>
  inWorld(async (world) => {
    prepare(t);
    const sites = ['a', 'b', 'c'].map(peerOf);
    const { link, peer } = await train({ ...hub, sites, rounds: 20, steps: 1 });
    const start = (name: string) => startSite(world, link, name, { sites });
    const [a, ...others] = await Promise.all(['a', 'b', 'c'].map(start));
    await untilStatus(peer, ({ round }) => round > 0);
    // Another run on the same machine draws on the same budget.
    await a.pause();
    await world.machine('a').command(async () => {
      const job = await train({ ...table, ...site('a'), directory: 'other', rounds: 2, steps: 10 });
      await untilStatus(job.peer, ({ round }) => round === 2);
    });
    await a.resume();
    await untilStatus(a.peer, isSpent);
    world.machine('a').crash();
    await Promise.all([{ peer }, await start('a'), ...others].map((job) => job.peer.finished));
    for (const directory of ['hub', 'a', 'b']) await assertSpent(directory, ['a']);
  }, bounded));

test('an unmasked run waits for a peer with budget left, and finishes once all are spent', (t) =>
  inWorld(async (world) => {
    prepare(t);
    const { link, peer } = await train({ ...hub, rounds: 20, steps: 1, minPeers: 2 });
    const [a, b] = await Promise.all(['a', 'b'].map((name) => startSite(world, link, name)));
    await untilStatus(peer, ({ round }) => round > 0);
    await b.pause();
    await amend({ directory: 'hub', steps: 8, confirm: async () => true });
    await untilStatus(a.peer, isSpent);
    await world.wait(3 * minute);
    assert.deepEqual((await stallIn('hub')).budgets, { spent: [a.peer.id], awaited: [b.peer.id] });
    await b.resume();
    await Promise.all([peer, a.peer, b.peer].map(({ finished }) => finished));
    for (const directory of ['hub', 'a']) await assertSpent(directory, ['a', 'b']);
  }, bounded));
