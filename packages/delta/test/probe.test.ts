import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom, nameVector, peerIdOf } from '@murmuration/base';
import { fc } from '../../../test/properties.ts';
import {
  classSumsIn,
  curveLength,
  DeltaError,
  decodeDelta,
  encodeShard,
  execute,
  joinShards,
  pooledTemperature,
  probeIn,
  probeStages,
  readState,
  revertUpdate,
  stateLength,
  sumsLength,
  tuningRules,
} from '../src/index.ts';
import { writeMessage } from '../src/probe/message.ts';

const adapters = [{ start: 15, length: 5 }];
const probe = { classes: 3, width: 4, radius: 8, offset: 0, weight: 0, bias: 12, adapters, state: 20 };
const parameters = probe.state + stateLength(probe);
const settings = { k: 64, bits: 4 } as const;
const flat = new Float32Array(curveLength);

/** Exact sums of `count` records of a class, whose mean is 3 along the axis of its index. */
function sumsOf(label: number, count = 40): Float32Array {
  const vector = new Float32Array(sumsLength(probe));
  const { counts, sums, moments } = classSumsIn(vector, probe);
  counts[label] = count;
  sums[label][label] = 3 * count;
  for (const diagonal of [0, 2, 5, 9]) moments[diagonal] = count;
  return vector;
}

function bytesOf(site: number, message): Uint8Array {
  const change = new Float32Array(parameters);
  if (message.kind === 'step') change[15] = -1;
  const header = {
    runDigest: new Uint8Array(32),
    base: new Uint8Array(32),
    author: new Uint8Array(32).fill(site),
  };
  const shards = [encodeShard(change, settings, 0)];
  return joinShards(shards, parameters, header, settings, undefined, undefined, writeMessage(message));
}

/** θ of a run, to which blocks of [site, message] are applied through their bytes. */
function createRun() {
  const theta = new Float32Array(parameters);
  const state = () => readState(theta.slice(probe.state));
  function block(...inputs) {
    const decoded = inputs.map(([site, message]) =>
      decodeDelta(bytesOf(site, { version: state().version, ...message }), { parameters, probe }),
    );
    const executed = {
      parent: '',
      inputs: inputs.map(() => ({ clip: 1, weight: 1 })),
      kappa: 0,
      outerStep: 1,
    };
    const deltas = decoded.map(({ delta }) => delta);
    return execute(theta, executed, deltas, { probe: probeIn(decoded, { probe }) });
  }
  const logits = (x: number[]) =>
    [0, 1, 2].map((label) =>
      x.reduce((sum, value, at) => sum + value * theta[4 * label + at], theta[12 + label]),
    );
  return { theta, state, block, logits, stage: () => probeStages[state().stage] };
}

const adds = (site: number, added = sumsOf(site)) => [site, { kind: 'sums', added }];
const ready = (site: number, tunes = true) => [site, { kind: 'report', tunes, curve: flat }];
const step = (site: number, check = 0, gain = 0) => [site, { kind: 'step', check, gain }];
const model = ({ theta }) => [...theta.subarray(0, probe.state)];

function tuningRun() {
  const run = createRun();
  run.block(adds(0), adds(1));
  run.block(ready(0), ready(1));
  assert.equal(run.stage(), 'tuning');
  return { ...run, frozen: model(run) };
}

test('R162: the head is that of linear discriminant analysis, with the same bits everywhere', () => {
  const run = createRun();
  run.block(adds(0, sumsOf(0, 30)), adds(1, sumsOf(1, 90)));
  // The covariance is 1.1 · I with shrinkage, so the log-odds are 3 (x₁ − x₀) ÷ 1.1 at the temperature 1.
  const [first, second, absent] = run.logits([1, 2.5, 7, -4]);
  const expected = (3 * 1.5) / 1.1 / pooledTemperature(run.state()) + Math.log(3);
  assert.ok(Math.abs(second - first - expected) < 1e-4, `${second - first}, not ${expected}`);
  assert.ok(absent < first);
  assert.equal(nameVector(run.theta).cid, 'bafkreifaup5ddbcnnyw42xnwtyjrfnadkvws36eb77ds7ry2p5ljs6l4bm');
});

test('R160: late and repeated sums change nothing, and withdrawn ones leave the model of the other sites', () => {
  const [all, others] = [createRun(), createRun()];
  others.block(adds(0), adds(2));
  all.block(adds(0), adds(1));
  all.block(adds(2), adds(0), adds(1, sumsOf(1, 7)));
  assert.deepEqual([...classSumsIn(all.state().totals, probe).counts], [40, 40, 40]);
  all.block([1, { kind: 'sums', removed: sumsOf(0) }]);
  assert.equal(all.state().sites.length, 3, "a site cannot remove another's sums");
  all.block([1, { kind: 'sums', removed: sumsOf(1), added: sumsOf(1, 9) }]);
  all.block([1, { kind: 'sums', removed: sumsOf(1, 9) }], [1, { kind: 'sums', removed: sumsOf(1, 9) }]);
  assert.deepEqual(model(all), model(others));
});

test('R161: a site that multiplies its sums by 100 stays within its counts', () => {
  const run = createRun();
  const inflated = sumsOf(0).map((value, at) => (at < probe.classes ? value : 100 * value + 1e6));
  run.block(adds(0, inflated));
  const { sums, moments } = classSumsIn(run.state().totals, probe);
  // Twice the largest noise that the count allows comes on top.
  assert.ok(Math.hypot(...sums[0]) <= 2.001 * 40 * probe.radius);
  assert.equal(Math.hypot(...sums[1]), 0);
  assert.ok(Math.hypot(...moments) <= 2.6 * 40 * probe.radius ** 2);
});

test("R163: the temperature is the minimum of the sites' summed curves", () => {
  const run = createRun();
  run.block(adds(0), adds(1));
  const [before] = run.logits([3, 0, 0, 0]);
  // The rises of 10 · (octave − lowest)².
  const curve = (lowest: number) =>
    flat.map((_, at) => (at < curveLength - 1 ? 10 * (2 * (at - lowest) + 1) : 0));
  run.block(...[7, 8].map((lowest, site) => [site, { kind: 'report', tunes: false, curve: curve(lowest) }]));
  assert.ok(Math.abs(Math.log2(pooledTemperature(run.state())) - 3.5) < 1e-9);
  assert.ok(run.logits([3, 0, 0, 0])[0] < before);
  run.block(adds(2));
  assert.ok(Math.abs(Math.log2(pooledTemperature(run.state())) - 3.5) < 1e-9);
  run.block([2, { kind: 'report', tunes: false, curve: curve(10) }]);
  assert.equal(pooledTemperature(run.state()), 64);
});

test('R164: fine-tuning needs every site, and steps outside of it are undone', () => {
  const run = createRun();
  run.block(adds(0), adds(1));
  run.block(ready(0), ready(1, false));
  const frozen = model(run);
  run.block(step(0));
  assert.deepEqual([run.stage(), model(run)], ['waiting', frozen]);
});

for (const [gains, isKept] of [
  [[5, -1], true],
  [[1, -5], false],
] as const)
  test(`R165: fine-tuning with the gains ${gains} is ${isKept ? 'kept' : 'discarded'}`, () => {
    const run = tuningRun();
    let check = 0;
    while (run.stage() === 'tuning') run.block(step(0, ++check, gains[0]), step(1, check, gains[1]));
    assert.deepEqual([run.stage(), check], ['done', tuningRules.patience + Number(isKept)]);
    assert.deepEqual(model(run), run.frozen.with(15, isKept ? check : 0));
  });

test('R165: without a site the others stop, and resume with it; new sums return to the frozen encoder', () => {
  const run = tuningRun();
  run.block(step(0, 1, 2), step(1, 1, 2));
  for (let missed = 0; run.stage() === 'tuning'; missed++) {
    assert.ok(missed <= tuningRules.absenceMax);
    run.block(step(0, 2 + missed, 9));
  }
  run.block(ready(0));
  assert.deepEqual([run.stage(), run.state().isTuned], ['waiting', 1]);
  run.block(ready(1));
  assert.equal(run.stage(), 'tuning');
  run.block(step(0), adds(2));
  assert.deepEqual([run.stage(), run.state().isTuned, run.theta[15]], ['waiting', 0, 0]);
});

test('any messages keep θ finite, and a block of them is undone to the bit', async () => {
  const value = fc.oneof(
    fc.float({ min: -(2 ** 64), max: 2 ** 64, noNaN: true }),
    fc.integer({ min: 0, max: 3 }),
  );
  const values = (length: number) =>
    fc.array(value, { minLength: length, maxLength: length }).map((all) => Float32Array.from(all));
  const message = fc.oneof(
    fc.record({ kind: fc.constant('sums'), added: values(sumsLength(probe)) }),
    fc.record({ kind: fc.constant('report'), tunes: fc.boolean(), curve: values(curveLength) }),
    fc.record({ kind: fc.constant('step'), check: value, gain: value }),
  );
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(2), message), { maxLength: 12 }), (inputs) => {
      const run = createRun();
      for (const input of inputs) {
        const before = run.theta.slice();
        revertUpdate(run.theta, run.block(input).undo);
        assert.deepEqual(run.theta, before);
        run.block(input);
        assert.ok(run.theta.every(Number.isFinite));
      }
    }),
    { numRuns: 40 },
  );
});

test('a damaged message is refused or read, and a run without a probe accepts none', () => {
  const bytes = bytesOf(1, adds(1)[1]);
  assert.equal(
    peerIdOf(decodeDelta(bytes, { parameters, probe }).header.author),
    peerIdOf(new Uint8Array(32).fill(1)),
  );
  assert.throws(() => decodeDelta(bytes, { parameters }), { code: 'unknown-version' });
  const random = createRandom('damage');
  let refused = 0;
  for (let end = 0; end < bytes.length; end++) {
    assert.throws(() => decodeDelta(bytes.subarray(0, end), { parameters, probe }), DeltaError);
    try {
      decodeDelta(bytes.with(end, random.uint32() | 0x7f), { parameters, probe });
    } catch (error) {
      assert.ok(error instanceof DeltaError, String(error));
      refused++;
    }
  }
  assert.ok(refused > 20);
});
