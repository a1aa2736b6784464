import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createLayout,
  decodeCbor,
  encodeCbor,
  exampleRun,
  parseRunConfig,
  type RunConfig,
} from '@murmuration/base';
import type { ParameterDeclaration } from '@murmuration/graph';
import { readerOf } from '../../../../test/checkpoint-reader.ts';
import { peer } from '../../../../test/run-setting.ts';
import { factorMoments, momentCount, momentTensors } from '../../src/optimizers/factored-moments.ts';
import { createOptimizer, type Optimizer } from '../../src/optimizers/optimizer.ts';
import { type CommonMoments, createCommonMoments } from '../../src/steps/common-moments.ts';

const initial = { kind: 'given' } as const;
const declarations: readonly ParameterDeclaration[] = [
  { name: 'bias', shape: [3], decays: false, initial },
  { name: 'mean', shape: [2], decays: false, initial, update: { kind: 'average', momentum: 0.9 } },
  { name: 'matrix', shape: [2, 3], decays: true, initial },
];
const layout = createLayout(declarations);
interface Peer {
  readonly optimizer: Optimizer;
  readonly moments: CommonMoments;
}

function create(every = 4): Peer {
  const run: RunConfig = parseRunConfig({
    ...exampleRun,
    delta: { ...exampleRun.delta, moments: { values: 8, every } },
  });
  const optimizer = createOptimizer({ declarations, layout, inner: run.inner, threads: 1 });
  const moments = createCommonMoments(run, optimizer, momentTensors(declarations, layout, 'adamw'));
  assert.ok(moments);
  return { optimizer, moments };
}

/** One step whose gradient is this, with a norm that nobody clips. */
async function step({ optimizer }: Peer, gradient: readonly number[]): Promise<void> {
  optimizer.gradient.set(gradient);
  optimizer.collect();
  await optimizer.update(1e-3, optimizer.gradientNorm());
}

const near = (actual: Float32Array, expected: readonly number[]): void =>
  assert.deepEqual(
    [...actual].map((value) => Number(value.toPrecision(4))),
    expected.map((value) => Number(value.toPrecision(4))),
  );

test('second moments are said of what an optimizer has them: vectors whole, matrices by rows and columns', () => {
  assert.equal(momentCount(declarations, 'adamw'), 3 + 2 + 3);
  assert.equal(momentCount(declarations, 'muon'), 3);
  assert.equal(momentCount(declarations, 'sgd'), 0);
  assert.deepEqual(momentTensors(declarations, layout, 'muon'), [{ at: 0, rows: 3, columns: 1 }]);
  const moments = Float32Array.of(1, 2, 3, 1, 2, 3, 5, 6, 7);
  const factors = factorMoments(moments, momentTensors(declarations, layout, 'adamw'), 2);
  assert.deepEqual([...factors], [2, 4, 6, 4, 12, 6, 8, 10]);
});

test('peers go on from the weighted mean of what was said, each with the bias of its own steps', async () => {
  const [one, two] = [create(), create()];
  await step(one, [0.1, 0, 0.2, 0, 0, 0.1, 0.1, 0.1, 0.3, 0.3, 0.3]);
  await step(two, [0.3, 0, 0.2, 0, 0, 0, 0, 0, 0, 0, 0]);
  await step(two, [0.3, 0, 0.2, 0, 0, 0, 0, 0, 0, 0, 0]);
  const said = [one, two].map(({ moments }, index) => ({
    author: peer(index + 1),
    weight: index === 0 ? 3 : 1,
    moments: moments.say(0) as Float32Array,
  }));
  for (const { optimizer, moments } of [one, two]) {
    optimizer.states.first?.fill(0); // as if gradients had cancelled each other
    assert.equal(moments.hear(1, said), true);
  }
  const expected = [0.03, 0, 0.04, 0.0075, 0.0075, 0.0075, 0.0675, 0.0675, 0.0675];
  const { beta2 } = exampleRun.inner.optimizer as { beta2: number };
  for (const [{ optimizer }, steps] of [
    [one, 1],
    [two, 2],
  ] as const)
    near(
      optimizer.states.second as Float32Array,
      expected.map((value) => value * (1 - beta2 ** steps)),
    );
});

test('second moments are due at heights 0, 1, 2, 4 … and every so many, and said late rather than never', async () => {
  const one = create(8);
  assert.equal(one.moments.say(0), undefined, 'before the first step there are none');
  await step(one, [1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  const said = Array.from({ length: 27 }, (_, height) => height)
    .filter((height) => height < 14 || height > 17)
    .filter((height) => one.moments.say(height));
  assert.deepEqual(said, [0, 1, 2, 4, 8, 18, 24]);
});

test('nobody can say more than clipped gradients have, and who is silent for long is forgotten', async () => {
  const one = create(2);
  await step(one, [0.1, 0.1, 0.1, 0, 0, 0, 0, 0, 0, 0, 0]);
  const honest = { author: peer(1), weight: 1, moments: one.moments.say(0) as Float32Array };
  const huge = { author: peer(2), weight: 1, moments: new Float32Array(8).fill(57_344) };
  assert.equal(one.moments.hear(1, [{ ...honest, moments: new Float32Array() }]), false);
  one.moments.hear(1, [honest, huge]);
  const { second } = one.optimizer.states;
  assert.ok((second as Float32Array).every((value) => value < exampleRun.inner.clipNorm ** 2));
  const bias = second?.[0] as number;
  one.moments.hear(12, [honest]);
  assert.ok((second?.[0] as number) < bias / 2);
});

test('a parameter whose first gradient came after second moments were said takes a step of common length', async () => {
  const one = create();
  const often = [0.1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
  await step(one, often);
  const said = { author: peer(1), weight: 1, moments: one.moments.say(0) as Float32Array };
  await step(one, [0.1, 0.1, 0, 0, 0, 0.1, 0, 0, 0, 0, 0]);
  one.moments.hear(1, [said]);
  const before = one.optimizer.parameters.slice();
  await step(one, often);
  const longest = Math.max(...one.optimizer.parameters.map((value, i) => Math.abs(value - before[i]!)));
  assert.ok(longest > 0 && longest < 2e-3, `${longest}`);
});

test('a peer that hears second moments before its first step takes them over with the first block after it', async () => {
  const [one, late] = [create(), create()];
  const gradient = [0.1, 0.1, 0.1, 0, 0, 0, 0, 0, 0, 0, 0];
  await step(one, gradient);
  const said = { author: peer(1), weight: 1, moments: one.moments.say(0) as Float32Array };
  assert.equal(late.moments.hear(1, [said]), false);
  await step(
    late,
    gradient.map((value) => value / 10),
  );
  assert.ok(late.optimizer.parameters.every(Number.isFinite));
  assert.equal(late.moments.hear(2, []), true);
  assert.equal(late.moments.hear(3, []), false);
  assert.deepEqual(late.optimizer.states.second, one.optimizer.states.second);
});

test('a peer that starts again between two authors goes on from the mean of both', async () => {
  const [one, stopped] = [create(), create()];
  const gradient = [0.1, 0.1, 0.1, 0, 0, 0, 0, 0, 0, 0, 0];
  for (const each of [one, stopped]) await step(each, gradient);
  const said = { author: peer(1), weight: 1, moments: one.moments.say(0) as Float32Array };
  const other = { author: peer(2), weight: 3, moments: said.moments.map((value) => value / 5) };
  stopped.moments.say(0);
  for (const { moments } of [one, stopped]) assert.equal(moments.hear(1, [said]), true);
  const { state, arrays } = stopped.moments.describe();
  const again = create();
  await step(again, gradient);
  again.moments.restore(decodeCbor(encodeCbor(state)), readerOf(arrays));
  for (const { moments } of [one, again]) assert.equal(moments.hear(1, [said, other]), true);
  assert.deepEqual(again.optimizer.states.second, one.optimizer.states.second);
  assert.deepEqual([again.moments.say(0), again.moments.hear(1, [other])], [undefined, false]);
  assert.ok(again.moments.say(1));
});
