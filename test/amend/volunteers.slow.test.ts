import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exclude, invite, parseRunLink } from '@murmuration/run';
import { until } from '../until.ts';
import { amendableRun } from './amended-run.ts';

const pools = { roundMs: 500 };
const isPlaced = (events) => events.some(({ state }) => state === 'placed');

test('volunteers get amendments and exclusions, though no member counts them as peers', async (t) => {
  const { start } = await amendableRun(t, { pools });
  const host = await start(0, {}, { pool: 2 });
  const [first, second] = [await start(1, host.link), await start(2, host.link)];
  await until('both are placed', () => isPlaced(first.events) && isPlaced(second.events));
  await first.reaches(2);
  await exclude({ directory: host.directory, peer: second.peer.id });
  for (const { events } of [second, first])
    await until('the exclusion arrives', () => events.some(({ kind }) => kind === 'excluded'));
  const { round } = await host.amend({ learningRate: 0.001 });
  await until('it is placed in the successor', () => isPlaced(first.sinceMove(round)));
  await first.reaches(round + 2);
  await host.amend({ newSecret: true });
  await first.needs('link');
  assert.ok(host.events.every(({ kind }) => kind !== 'connected'));
});

test('a host outlasts its placed and queued volunteers, which get the last block', async (t) => {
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

test('an invitation and credit outlast amendments', async (t) => {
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
