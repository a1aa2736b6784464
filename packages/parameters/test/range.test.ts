import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  aggregationRules,
  type Cid,
  createRandom,
  exampleRun,
  parseRunConfig,
  preparations,
  type RunConfig,
  runDigest,
  runIdOf,
} from '@murmuration/base';
import { chunkLength } from '@murmuration/delta';
import { nameVector, sha256 } from '@murmuration/files';
import { fc } from '../../../test/properties.ts';
import { encodeTrained } from '../src/contribution.ts';
import { DeltaReader } from '../src/delta-reader.ts';
import { holdParameters } from '../src/hold-parameters.ts';
import type { EncodedDelta, Head } from '../src/parameters.ts';
import { createHead } from '../src/parameters-checkpoint.ts';
import { sliceOf } from '../src/vectors/sparse-vector.ts';
import { bits, block, genesis, peer, shifting } from './heads.ts';

/** The last chunk is short. */
const chunks = 5;
const length = chunks * chunkLength - 100;
const authors = [1, 2, 3, 4, 5];
const example = parseRunConfig({ ...exampleRun, initial: { ...exampleRun.initial, parameters: length } });
const runId = runIdOf(example);
const readerOf = (run: RunConfig) => new DeltaReader({ run, runId }, { hash: sha256, random: () => 0 });
const headOf = (theta: Float32Array, start = 0, end = length): Head =>
  createHead(theta.slice(start, end), new Float32Array(end - start), genesis, shifting, start);

function holderOf(run: RunConfig, head: Head) {
  const unused = (): never => assert.fail('blocks need no files');
  const files = { writeSnapshot: unused, readSnapshot: unused, writeFork: unused, readFork: unused };
  return holdParameters({ head: () => head, reader: readerOf(run), files, onMoved() {}, save: unused });
}

function encode(head: Head, author: number): EncodedDelta {
  const counters = { stepsSinceEncode: 1, lossSum: 0, fragment: 0, stepsWithoutNoise: 0 };
  const from = {
    run: example,
    runDigest: runDigest(runId),
    kept: [],
    k: example.delta.k,
    moments: undefined,
  };
  return encodeTrained(head, counters, readerOf(example), { ...from, self: peer(author) });
}

/** Local steps: a direction that all authors share, noise, and one author who is far off. */
function train({ local }: Head, seed: string, author: number): void {
  const [shared, own] = [createRandom(seed), createRandom(`${seed}/${author}`)];
  const scale = author === 5 ? -8 : 1;
  for (let i = 0; i < length; i++)
    local[i] = (local[i] as number) + scale * (shared.unit() + own.unit() / 2 - 0.75);
}

const cases = fc.record({
  seed: fc.string(),
  before: fc.shuffledSubarray([...preparations]),
  kappa: fc.constantFrom(0, 1, 2.5),
  cuts: fc.uniqueArray(fc.integer({ min: 0, max: chunks }), { minLength: 2, maxLength: 2 }),
});

for (const rule of aggregationRules)
  test(`holdParameters over a range has that slice of the whole, bit for bit: ${rule}`, () => {
    const property = fc.property(cases, ({ seed, before, kappa, cuts }) => {
      const run = { ...example, aggregation: { ...example.aggregation, rule, before, liars: 0.25 } };
      const [start, end] = [
        Math.min(...cuts) * chunkLength,
        Math.min(length, Math.max(...cuts) * chunkLength),
      ];
      const random = createRandom(seed);
      const theta = Float32Array.from({ length }, () => random.unit());
      const [whole, part] = [headOf(theta), headOf(theta, start, end)];
      const [ofWhole, ofPart] = [holderOf(run, whole), holderOf(run, part)];
      const vectorsOf = ({ parameters, local, shift }: Head) => [
        parameters,
        local,
        shift?.values as Float32Array,
      ];
      const assertSlice = (): void =>
        assert.deepEqual(
          vectorsOf(part).map(bits),
          vectorsOf(whole).map((vector) => bits(vector.subarray(start, end))),
        );

      for (const height of [1, 2]) {
        const parent = whole.position.block;
        const deltas = authors.map((author) => {
          const head = author === 1 ? whole : { ...headOf(whole.parameters), position: whole.position };
          train(head, `${seed}/${height}`, author);
          return {
            ...encode(head, author),
            author: peer(author),
            clip: 1 - random.unit() / 2,
            weight: author,
          };
        });
        // A range cannot encode, so it is given its part of what encoding left.
        part.local.set(whole.local.subarray(start, end));
        part.sent = whole.sent.map(({ delta, decoded }) => ({
          delta,
          decoded: sliceOf({ ...decoded, length }, part.range),
        }));
        const blobs = new Map<Cid, Uint8Array>(deltas.map(({ blob, bytes }) => [blob, bytes]));
        const inputs = deltas.map(({ bytes: _, ...input }) => input);
        const execution = { parent, height, inputs, kappa, outerStep: 0.7 };
        const [tensors, old] = [ofPart.execute(execution, blobs), bits(part.parameters)];
        for (const holder of [ofWhole, ofPart]) holder.apply(block(`${height}`), execution, blobs, []);
        assert.notEqual(bits(part.parameters), old);
        assert.equal(tensors, nameVector(whole.parameters.slice(start, end)).cid);
        assertSlice();
      }
      for (const height of [2, 1]) {
        for (const holder of [ofWhole, ofPart]) holder.undo(block(`${height}`));
        assertSlice();
      }
      assert.equal(bits(part.parameters), bits(theta.subarray(start, end)));
    });
    fc.assert(property, { numRuns: 6 });
  });

test('a range begins with a chunk, lies within θ, and encodes no delta', () => {
  const theta = new Float32Array(length + 1);
  assert.throws(() => headOf(theta, 1), /multiple of 4096/);
  assert.throws(() => encode(headOf(theta, chunkLength), 1), /all of θ/);
  const beyond = holderOf(example, headOf(theta, chunkLength, length + 1));
  const execution = { parent: genesis, height: 1, inputs: [], kappa: 0, outerStep: 1 };
  assert.throws(() => beyond.execute(execution, new Map()), /a range within/);
});

test('sliceOf copies nothing for the whole range', () => {
  const delta = { length, indices: Uint32Array.of(7), values: Float32Array.of(1) };
  assert.equal(sliceOf(delta, { start: 0, end: length }), delta);
});
