import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Interpolation, interpolationShareOf } from '../../src/steps/interpolation.ts';

/** One parameter, which each step takes halfway to a goal. It lives on a device, so it moves only by `pull` and `push`. */
function learnerOf(state = {}, start = 0) {
  const local = Float32Array.of(start);
  let onDevice = start;
  const vectors = {
    pull: async () => local.fill(onDevice),
    push: () => ([onDevice] = local),
  };
  const interpolation = new Interpolation(state, local, vectors);
  const run = (share, slice) => interpolation.around({ slice }, share).slice();
  return {
    state,
    interpolation,
    run,
    value: () => onDevice,
    set: (value) => (onDevice = value),
    async train(goal, share, steps = 30) {
      for (let step = 0; step < steps; step++)
        await run(share, async () => (onDevice += (goal - onDevice) / 2));
    },
  };
}

const assertNear = (value, expected) => assert.ok(Math.abs(value - expected) < 1e-4, `${value}`);

test('interpolationShareOf counts the present peers, and nobody else without a quorum', () => {
  const of = (gone, isOffline) =>
    interpolationShareOf({ peers: gone.map((isGone) => ({ isGone })), isOffline, awaitsReturn: true }, 0.5);
  assert.deepEqual([of([]), of([false, false]), of([], true)], [1, 1, 1]);
  assertNear(of([true, false]), Math.sqrt(2 / 3));
  assertNear(of([true, false], true), Math.sqrt(1 / 3));
  assert.equal(interpolationShareOf({ peers: [{ isGone: true }] }, 0.5), 1);
  assert.equal(of(Array(50).fill(true)), 0.5);
});

test('Interpolation ends a share of the way, however long it trains, also across a restart', async () => {
  const first = learnerOf();
  await first.train(10, 0.6, 2);
  const second = learnerOf(first.state, first.value());
  await second.train(10, 0.6, 200);
  assertNear(second.value(), 6);
  await second.train(10, 1);
  assertNear(second.value(), 10);
  assert.equal(second.state.withheld, undefined);
});

test('Interpolation lets present peers with different goals reach a share of the way to their mean', async () => {
  const peers = [learnerOf(), learnerOf()];
  for (let round = 0; round < 40; round++) {
    await peers[0].train(30, 0.8, 1);
    await peers[1].train(-10, 0.8, 1);
    const mean = (peers[0].value() + peers[1].value()) / 2;
    for (const peer of peers) peer.set(mean);
  }
  assertNear(peers[0].value(), 8);
  await peers[0].run(0.8, async () => true);
  assertNear(peers[0].state.withheld[0], 2);
});

test('Interpolation does not extrapolate the rounds that it has skipped', async () => {
  const peer = learnerOf();
  await peer.train(10, 0.6);
  peer.set(106);
  peer.interpolation.skip();
  await peer.run(0.6, async () => assertNear(peer.value(), 110));
});

test('Interpolation leaves nothing withheld in θ_local after a failure, or after work was given up', async () => {
  const peer = learnerOf();
  await peer.train(10, 0.6);
  await assert.rejects(
    peer.run(0.6, () => Promise.reject(new Error('full disk'))),
    /full disk/,
  );
  assertNear(peer.value(), 6);
  await peer.run(0.6, async () => {
    peer.set(3);
    peer.interpolation.forget();
  });
  assert.deepEqual([peer.value(), peer.state.withheld], [3, undefined]);
});
