import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { fromNibbles, toNibbles } from '../../../src/autodiff/frozen/block-values.ts';
import { referenceNibbles } from './reference-nibbles.ts';

const random = createRandom('nibbles');
const centered = (): number => random.unit() + random.unit() - 1;
const drawn = (draw: (block: number) => number): Float32Array =>
  new Float32Array(32 * 1_001).map((_, index) => draw(index >> 5));

const cases: Readonly<Record<string, Float32Array>> = {
  weights: drawn(() => 0.05 * centered()),
  'every magnitude from denormal to the largest half': drawn(
    (block) => 2 ** ((block % 156) - 140) * 0.999 * centered(),
  ),
  'one sign': drawn((block) => (block % 2 ? 1 : -1) * random.unit()),
  'ties on a coarse grid': drawn(() => (random.below(31) - 15) / 16),
  'zeros of both signs, and outliers': drawn(() => (random.below(40) === 0 ? centered() : 0 * centered())),
  'values that have 4 bits already': fromNibbles(referenceNibbles(drawn(centered))),
};

for (const [name, values] of Object.entries(cases))
  test(`toNibbles has the bits of the plain loops: ${name}`, () =>
    assert.deepEqual(toNibbles(values), referenceNibbles(values)));
