import { test } from 'node:test';
import { aggregate, applyUpdate, type SparseDelta } from '@murmuration/delta';
import { isThorough } from '../../../../test/thorough.ts';
import { createHead } from '../../src/parameters/create-head.ts';
import { applyBlock, gatherTrained, settleBlock } from '../../src/parameters/parameters.ts';
import { meanOf } from '../../src/parameters/shift.ts';
import {
  at,
  close,
  genesis,
  type Head,
  randomHead,
  randomSparse,
  sendGathered,
  sendRandom,
  shifting,
  stepTo,
} from './heads.ts';

test('applyBlock with the own delta learns from it and the mean, and shifts θ_local by what was learned', () => {
  const [head, plain] = [randomHead('shift', shifting), randomHead('shift')];
  const learned = head.shift.slice() as Float32Array;
  const mean = randomSparse('shift/mean');
  const [decoded, clip] = [randomSparse('shift/own'), 0.5];
  for (const each of [head, plain]) {
    const own = [sendRandom(each, 'shift/own', clip)];
    applyBlock(each, { position: at('1', 1), step: stepTo(randomSparse('shift/after')), own, mean: [mean] });
  }
  const { gain, decay } = shifting.shift;
  const expected = learned.map((value) => (1 - decay) * value);
  for (const [{ indices, values }, factor] of [[decoded, clip] as const, [mean, -2] as const])
    indices.forEach((index, j) => {
      expected[index] = (expected[index] as number) + factor * gain * (values[j] as number);
    });
  close(head.shift as Float32Array, expected);
  close(
    head.local.map((value, i) => value - (plain.local[i] as number)),
    expected,
  );
  applyBlock(head, { position: at('2', 2), step: stepTo(randomSparse('shift/foreign')) });
  close(head.shift as Float32Array, expected);
});

/**
 * Peers that train −1 each round at one coordinate, and −1 or +1 at another where they are at odds. What the first says
 * at last, and how far θ then goes in a round.
 */
function settle(peers: number): { readonly said: Float32Array; readonly moved: Float32Array } {
  const length = 2;
  const errors = { feedback: 1, aheadAt: () => 0, shift: { gain: 0.01, decay: 0.02 } };
  const heads = Array.from({ length: peers }, () =>
    createHead(new Float32Array(length), new Float32Array(length), genesis, errors),
  );
  const [{ parameters }] = heads as [Head];
  let said = new Float32Array();
  let before = parameters.slice();
  for (let height = 1; height <= 1_000; height++) {
    const inputs = heads.map((head, peer) => {
      [-1, peer % 2 ? 1 : -1].forEach((drift, i) => {
        head.local[i] = (head.local[i] as number) + drift;
      });
      gatherTrained(head);
      const delta: SparseDelta = { length, indices: Uint32Array.of(0, 1), values: head.residual.slice() };
      return { delta, clip: 1, weight: 1, own: sendGathered(head, delta) };
    });
    said = Float32Array.from(inputs[0]?.delta.values ?? []);
    before = parameters.slice();
    const values = before.slice();
    applyUpdate(values, aggregate(inputs, { kappa: 1, length }), 1);
    const after = { indices: Uint32Array.from(values, (_, i) => i), values };
    const mean = meanOf(inputs.map((input) => ({ ...input, delta: [input.delta] })));
    heads.forEach((head, peer) => {
      const own = inputs.slice(peer, peer + 1).map((input) => input.own);
      applyBlock(head, { position: at(`${height}`, height), step: stepTo(after), own, mean });
      settleBlock(head, head.position.block);
    });
  }
  return { said, moved: parameters.map((value, i) => (before[i] as number) - value) };
}

test('a shift leaves out a third of what others take back, and goes on with half of what all say, however many they are', () => {
  for (const peers of isThorough ? [2, 4, 16, 64] : [2, 8]) {
    const { said, moved } = settle(peers);
    close(said, Float32Array.of(2, 2 / 3), 1e-3);
    close(moved, Float32Array.of(2, 0), 1e-3);
  }
});
