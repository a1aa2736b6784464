import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aggregationRules, createRandom, preparations } from '@murmuration/base';
import {
  decodeDelta,
  deltaLimits,
  deltaRules,
  encodeDelta,
  execute,
  shardLength,
  statisticsIn,
} from '@murmuration/delta';
import { nameVector, sha256 } from '@murmuration/system';
import { executionOf, noise, peerOver, runOf, train } from '../../../../test/sharded-peers.ts';
import { chunkLength } from '../../src/defaults.ts';
import { createHead, createObserverHead } from '../../src/parameters/create-head.ts';
import { applyBlock, undoBlock } from '../../src/parameters/parameters.ts';
import { at, block, errors, genesis } from './heads.ts';

/** The last shard and its last chunk are short. */
const length = shardLength + 3 * chunkLength - 100;
/** On both sides of the first shard's end. */
const statistics = [{ mean: shardLength - 2, variance: 7, channels: 4 }];
const nameOf = (values: Float32Array) => nameVector(values).cid;

function trainedPeers(run: ReturnType<typeof runOf>, theta: Float32Array) {
  return [1, 2, 3, 4].map((author) => {
    const head = createHead(theta.slice(), new Float32Array(length), genesis, errors);
    train(head.local, author);
    return peerOver(run, head, author);
  });
}

test('blocks computed by shard have the bits of the whole vector, with every rule, and are undone to the bit', () => {
  const theta = noise(length, 0).map(Math.abs);
  const first = runOf(length, { statistics });
  const deltas = trainedPeers(first, theta).map((peer) => peer.encode());
  const decoded = deltas.map(({ bytes }) => decodeDelta(bytes, deltaLimits(first)));
  const random = createRandom('rules');
  for (const rule of aggregationRules) {
    const aggregation = {
      ...first.aggregation,
      rule,
      before: preparations.filter(() => random.unit() < 0.5),
    };
    const head = createObserverHead(theta.slice(), genesis, errors);
    const { parameters } = peerOver({ ...first, aggregation }, head, 9);
    const expected = theta.slice();
    const step = (parent: typeof genesis, height: number) => {
      const { execution, blobs } = executionOf(parent, height, deltas);
      const by = { aggregation, hash: sha256, statistics: statisticsIn(decoded, deltaRules(first, genesis)) };
      const { tensors } = execute(
        expected,
        execution,
        decoded.map(({ delta }) => delta),
        by,
      );
      assert.equal(parameters.execute(execution, blobs), tensors, rule);
      parameters.apply(block(`${height}`), execution, blobs, []);
      assert.equal(nameOf(head.parameters), tensors, rule);
      return () =>
        assert.equal(parameters.execute(execution, blobs), tensors, `${rule}, on an earlier parent`);
    };
    const again = step(genesis, 1);
    step(block('1'), 2);
    again();
    for (const height of [2, 1]) parameters.undo(block(`${height}`));
    assert.equal(nameOf(head.parameters), nameOf(theta), rule);
  }
});

test('a delta encoded by shard has the bytes of the whole vector, and leaves the rest in the residual', () => {
  const run = runOf(length);
  const head = createHead(new Float32Array(length), new Float32Array(length), genesis, errors);
  train(head.local, 1);
  const trained = head.local.map((value) => -value);
  const { bytes } = peerOver(run, head, 1).encode();
  const { header, settings, delta } = decodeDelta(bytes, deltaLimits(run));
  assert.equal(Buffer.compare(bytes, encodeDelta(trained, header, settings)), 0);
  for (const [place, index] of delta.indices.entries()) trained[index] -= delta.values[place];
  assert.equal(nameOf(head.residual.map((value) => value + 0)), nameOf(trained.map((value) => value + 0)));
});

test('undoBlock restores values that adding the update again does not: tiny ones, −0 and overflows', () => {
  const theta = Float32Array.of(1e-20, -0, 0, 3.4e38, 1, 0.5);
  const delta = [
    { indices: Uint32Array.of(0, 1, 2, 3, 4, 5), values: Float32Array.of(1, 1, 1, -3e38, 0.25, 0.5) },
  ];
  const head = createObserverHead(theta.slice(), genesis, errors);
  const update = { inputs: [{ delta, clip: 1, weight: 1 }], kappa: 0 };
  applyBlock(head, { position: at('1', 1), step: { update, outerStep: 1, values: [] } });
  assert.deepEqual([...head.applied[0].step.values[0].indices], [0, 1, 3]);
  undoBlock(head, block('1'));
  assert.equal(nameOf(head.parameters), nameOf(theta));
});
