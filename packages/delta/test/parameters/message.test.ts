import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { decodeDelta, encodeDelta } from '@murmuration/delta';
import { fc } from '../../../../test/properties.ts';
import { valueBits } from '../../src/defaults.ts';
import { createHead } from '../../src/parameters/create-head.ts';
import { applyBlock, gatherTrained, settleBlock } from '../../src/parameters/parameters.ts';
import { fragmentIn } from '../../src/parameters/shards/tasks.ts';
import {
  at,
  bits,
  close,
  errors,
  feedback,
  genesis,
  length,
  randomHead,
  sendGathered,
  stepTo,
  trained,
} from './heads.ts';

test('the residual is what was not said, to the bit, whatever k a peer takes from round to round', async () => {
  const size = 9_000;
  const header = { runDigest: new Uint8Array(32), base: new Uint8Array(32), author: new Uint8Array(32) };
  const settings = fc.record({ k: fc.constantFrom(4, 16, 64, 1_024), bits: fc.constantFrom(...valueBits) });
  await fc.assert(
    fc.property(fc.string(), fc.array(settings, { minLength: 2, maxLength: 5 }), (seed, rounds) => {
      const random = createRandom(seed);
      const head = createHead(new Float32Array(size), new Float32Array(size), genesis, errors);
      rounds.forEach((chosen, round) => {
        for (let i = 0; i < size; i++) head.local[i] = (head.local[i] as number) + random.unit() - 0.5;
        const e = head.residual.slice();
        const d = trained(head);
        gatherTrained(head);
        const u = head.residual.slice();
        close(
          u,
          d.map((value, i) => feedback * (e[i] as number) + value),
        );
        const bytes = encodeDelta(head.residual, header, chosen);
        const { delta: decoded } = decodeDelta(bytes, { parameters: size });
        const expected = u.slice();
        decoded.indices.forEach((index, j) => {
          expected[index] = (u[index] as number) - (decoded.values[j] as number);
        });
        const own = [sendGathered(head, decoded)];
        assert.equal(bits(head.residual), bits(expected));
        const after = { indices: new Uint32Array(), values: new Float32Array() };
        applyBlock(head, { position: at(`${round + 1}`, round + 1), step: stepTo(after), own });
        settleBlock(head, head.position.block);
      });
    }),
    { numRuns: 20 },
  );
});

test('gatherTrained leaves the ranges that stay with a peer as they are', () => {
  const kept = [
    { start: 0, end: 3 },
    { start: 10, end: 20 },
    { start: 45, end: 50 },
  ];
  const [head, all] = [randomHead('kept'), randomHead('kept')];
  const before = randomHead('kept');
  gatherTrained(head, kept);
  gatherTrained(all);
  for (let i = 0; i < length; i++) {
    const stays = kept.some(({ start, end }) => i >= start && i < end);
    const expected = stays ? before : all;
    assert.deepEqual([head.residual[i], head.local[i]], [expected.residual[i], expected.local[i]]);
  }
});

test('fragmentIn says one fragment only; in as many rounds as there are fragments it says all', () => {
  const size = 6 * 4_096 + 100;
  const residual = new Float32Array(size).fill(1);
  const times = new Map<number, number>();
  for (let index = 0; index < 3; index++) {
    const source = fragmentIn(residual, 0, { index, count: 3 });
    for (let start = 0; start < size; start += 4_096) {
      const values = source.chunk(start, Math.min(size, start + 4_096));
      assert.equal(values.length, Math.min(4_096, size - start));
      assert.equal(new Set(values).size, 1);
      times.set(start, (times.get(start) ?? 0) + (values[0] as number));
    }
  }
  assert.deepEqual([...times.values()], Array(7).fill(1));
});
