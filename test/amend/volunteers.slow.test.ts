import assert from 'node:assert/strict';
import { exclude, invite, parseRunLink, readVolunteers } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { hostPortsOf } from '../../packages/peer/src/pool/pool-ports.ts';
import { Register } from '../../packages/session/src/pool/register.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { amendableRun } from './amended-run.ts';

const pools = { roundMs: 500 };
const isPlaced = (events) => events.some(({ state }) => state === 'placed');

virtualTest('volunteers get amendments and exclusions, though no member counts them as peers', async (t) => {
  const { start } = await amendableRun(t, { pools });
  const host = await start(0, {}, { pool: 2 });
  const [first, second] = [await start(1, host.link), await start(2, host.link)];
  await until('both are placed', () => isPlaced(first.events) && isPlaced(second.events));
  await first.reaches(2);
  await exclude({ directory: host.directory, peer: second.peer.id });
  for (const { events } of [second, first])
    await until('the exclusion arrives', () => events.some(({ kind }) => kind === 'excluded'));
  await until('it logs why it is alone', () => second.events.some(({ cause }) => cause === 'excluded'));
  const { round } = await host.amend({ learningRate: 0.001 });
  await until('it is placed in the successor', () => isPlaced(first.sinceMove(round)));
  await first.reaches(round + 2);
  await host.amend({ newSecret: true });
  await first.needs('link');
  assert.ok(host.events.every(({ kind }) => kind !== 'connected'));
});

virtualTest('a host outlasts its placed and queued volunteers, which get the last block', async (t) => {
  const { start } = await amendableRun(t, { pools, rounds: 20 });
  const host = await start(0, {}, { pool: 1 });
  const volunteers = [await start(1, host.link), await start(2, host.link)];
  const stopped = [];
  await Promise.all(
    [host, ...volunteers].map(async ({ peer }) => {
      await peer.finished;
      assert.equal(peer.status().round, 20);
      stopped.push(peer.id);
      await peer.stop();
    }),
  );
  assert.equal(stopped.at(-1), host.peer.id);
});

virtualTest('an invitation and credit outlast amendments', async (t) => {
  const { start } = await amendableRun(t, { pools });
  const host = await start(0, {}, { pool: 1 });
  const anonymous = await start(1, host.link);
  await until('its work is merged', () => anonymous.peer.status().volunteer?.mergedDeltas > 0);
  await anonymous.peer.stop();
  await host.follows(await host.amend({ learningRate: 0.001 }));
  const { link } = await invite({ directory: host.directory, guest: anonymous.peer.id, role: 'guest' });
  const invited = await start(1, parseRunLink(link));
  await until('it is placed', () => isPlaced(invited.events));
  const { round } = await host.amend({ learningRate: 0.002 });
  await until('it is placed again', () => isPlaced(invited.sinceMove(round)));
  const { isInvited, mergedDeltas } = invited.sinceMove(round).find(({ state }) => state === 'placed');
  assert.equal(isInvited, true);
  assert.ok(mergedDeltas > 0);
  await until('its credit grows', () => invited.peer.status().volunteer?.mergedDeltas > mergedDeltas);
});

virtualTest('a roll-back excludes a volunteer that its host lists, and any other whole id', async (t) => {
  const { run, start } = await amendableRun(t, { pools });
  const host = await start(0, {}, { pool: 2 });
  const { peer } = await start(1, host.link);
  await until('its work is merged', () => peer.status().volunteer?.mergedDeltas > 0);
  const listed = async () => (await readVolunteers(host.directory)).volunteers[0];
  const { merged, peer: id } = await listed();
  assert.equal(id, peer.id);
  const other = openStore({ directory: run.store(2) });
  other.close();
  const { round, excluded } = await host.amend({
    fromRound: merged.first - 1,
    without: [other.identity.peer, id.slice(-8)],
  });
  assert.deepEqual(new Set(excluded), new Set([other.identity.peer, id]));
  await host.follows({ round });
  const before = await listed();
  await peer.stop();
  const again = await start(1, host.link);
  await until('it is refused', () => again.events.some(({ kind }) => kind === 'dialled'));
  await host.reaches(host.peer.status().round + 6);
  assert.deepEqual([await listed(), host.peer.status().pool.volunteers], [before, 0]);
});

virtualTest('a host that starts again refuses an evicted volunteer, and lists it', async (t) => {
  const { start } = await amendableRun(t, { pools });
  const host = await start(0, {}, { pool: 1 });
  const { peer } = await start(1, host.link);
  await until('its work is merged', () => peer.status().volunteer?.mergedDeltas > 0);
  await Promise.all([peer.stop(), host.peer.stop()]);
  const store = openStore({ directory: host.directory });
  new Register(hostPortsOf({ store, network: {} }, {}).register).evict(peer.id, {
    round: 9,
    reason: 'harmful',
  });
  store.close();
  const { stdout: text } = await runMurmur('log', '--volunteers', '--store', host.directory);
  assert.match(text, new RegExp(`${peer.id} +\\d+–\\d+ +\\d[^]*${peer.id} +9–137 +harmful`));
  assert.doesNotMatch(text, /.{80}/);
  const { events } = await start(1, (await start(0, {}, { pool: 1 })).link);
  await until('it is refused', () => events.some(({ left }) => left?.reason === 'evicted'));
  assert.ok(!isPlaced(events));
});
