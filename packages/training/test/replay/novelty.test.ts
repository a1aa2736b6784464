import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { Novelty } from '../../src/replay/novelty.ts';

test('Novelty passes another language with the same letters, and little of its own', () => {
  const random = createRandom('novelty');
  const words = 'the heron nests in a marsh and flies over every lake'.split(' ');
  const samples = () =>
    Array.from({ length: 200 }, () =>
      Uint32Array.from(Buffer.from(words.map(() => words[random.below(words.length)]).join(' '))),
    );
  const novelty = new Novelty();
  for (const sample of samples()) novelty.addOwn(sample);
  assert.ok(samples().filter((sample) => novelty.isNovel(sample)).length < 20);
  assert.ok(samples().every((sample) => novelty.isNovel(sample.reverse())));
});
