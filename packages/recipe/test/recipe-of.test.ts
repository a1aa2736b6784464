import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeRunConfig, encodeRunConfig, exampleRun, parseRunConfig } from '@murmuration/base';
import { explainRecipe, parseOverride, presets, recipeOf, recipeWarnings, rows } from '../src/index.ts';
import { flatten } from '../src/record.ts';

const run = { ...exampleRun, fineTuning: { replay: 1 }, trusted: { earlyStopping: true } };
const facts = { hasLossMask: true };
const careful = { memorize: false };

test('every preset is valid, and every local rule has one', () => {
  const values = Object.values(presets).flatMap(flatten);
  for (const [key, value] of values) rows.get(key).schema.parse(value);
  const without = [...rows].filter(([key, { path }]) => !path && !new Map(values).has(key));
  assert.deepEqual(
    without.map(([key]) => key),
    ['adapter.rank', 'adapter.alpha', 'adapter.targets', 'replay.weight', 'replay.every'],
  );
});

test('the owner overrides the run, which overrides the presets', () => {
  const recipe = { 'replay.samples': 5, 'replay.weight': 2 };
  const set = { 'replay.weight': 3, 'schedule.warmupSteps': 0, 'merge.k': 1 };
  const values = explainRecipe({ ...run, recipe }, { set }, facts);
  assert.deepEqual(
    ['schedule.warmupSteps', 'merge.k', 'replay.samples', 'replay.weight'].map((key) => values[key]),
    [
      { value: 10, origin: 'preset default' },
      { value: run.delta.k, origin: 'run' },
      { value: 5, origin: 'run' },
      { value: 3, origin: 'owner' },
    ],
  );
});

test('the epochs of a run without memorizing do not shorten the study of a peer that memorizes', () => {
  const short = { ...run, recipe: { 'stopping.epochsMax': 1.5, 'loss.windowMax': 256 } };
  const studies = { ...facts, study: { passages: 9, conversations: 0 } };
  assert.deepEqual(recipeOf(short, { memorize: true }, studies), recipeOf(run, { memorize: true }, studies));
  assert.equal(recipeOf(short, careful, facts).stopping.epochsMax, 1.5);
});

test('a private guest replays in each of its large steps, also in a run of small ones', () => {
  const small = { ...run, round: { ...run.round, steps: 1 }, recipe: { 'replay.every': 8 } };
  const owners = [careful, { privacy: {} }, { privacy: {}, set: { 'replay.every': 2 } }];
  assert.deepEqual(
    owners.map((owner) => recipeOf(small, owner, facts).replay.every),
    [8, 1, 2],
  );
});

test("no value in a run's recipe weakens an owner's masks or privacy", () => {
  const protectionOf = ({
    loss: { windowMax: _, ...masks },
    tags,
    schedule,
    privacy: { lotSize, steps },
  }) => [masks, tags.maskPrompts, schedule.exposureMax, lotSize, steps];
  for (const owner of [careful, { privacy: true }, { ...careful, set: { 'tags.share': 0 } }])
    for (const value of [0, 0.2, 0.5, 1, 2, 999, true, false, 'off']) {
      const recipe = Object.fromEntries([...rows.keys()].map((key) => [key, value]));
      const [usual, offered] = [run, { ...run, recipe }].map((each) => recipeOf(each, owner, facts));
      assert.deepEqual(protectionOf(offered), protectionOf(usual));
      assert.ok(offered.tags.share <= usual.tags.share);
      if (owner.privacy) assert.deepEqual(offered.tags, { share: 0, maskPrompts: false, replayShare: 0 });
    }
  assert.equal(recipeOf({ ...run, recipe: { 'tags.share': 0 } }, careful, facts).tags.share, 0);
});

test('an owner who changes its own masks is warned', () => {
  const set = { 'loss.goldfishEvery': 0, 'tags.share': 0, 'loss.deduplicate': true, 'privacy.steps': 9 };
  assert.equal(recipeOf(run, { ...careful, set }, facts).loss.goldfishEvery, 0);
  const [weaker, idle, ...others] = recipeWarnings(run, { ...careful, set }, facts);
  assert.match(weaker, /goldfishEvery=0, the model may memorize more/);
  assert.match(idle, /privacy.steps has no effect/);
  assert.deepEqual(others, []);
});

test('a stricter mask draws no warning', () => {
  for (const [key, stricter, weaker] of [
    ['loss.goldfishEvery', 2, 8],
    ['loss.newWordEvery', 5, 2],
    ['schedule.exposureMax', 1, 5],
    ['tags.share', 0.1, 0.5],
    ['tags.maskPrompts', true, false],
  ]) {
    const count = (value) => [...recipeWarnings(run, { ...careful, set: { [key]: value } }, facts)].length;
    assert.deepEqual([count(stricter), count(weaker)], [0, 1], key);
  }
});

test('a run with the local rules of a later version opens, and its peer warns', () => {
  const recipe = { 'loss.later': 'x', 'replay.samples': 1e6, 'replay.weight': 2 };
  const later = decodeRunConfig(encodeRunConfig(parseRunConfig({ ...run, protocol: 9, recipe })));
  assert.deepEqual(recipeOf(later, {}).replay, { weight: 2, samples: 3, every: 1, clipShare: 0 });
  assert.match([...recipeWarnings(later, {}, facts)].join(), /loss.later.*Update.*replay.samples/);
});

test('parseOverride reads numbers and words, and names what is wrong', () => {
  for (const [text, value] of [
    ['optimizer.learningRate=1e-3', 0.001],
    [' tags.share = OFF ', 0],
    ['loss.openingWeight=off', 1],
    ['loss.deduplicate=False', false],
    ['schedule.kind=off', 'constant'],
    ['tags.share=default', 'default'],
    ['adapter.targets=q_proj,v_proj', 'q_proj,v_proj'],
    ['adapter.targets=.29', '.29'],
  ])
    assert.deepEqual(Object.values(parseOverride(text)), [value]);
  for (const [text, message] of [
    ['tags.share', /KEY=VALUE/],
    ['tags.share=', /KEY=VALUE/],
    ['tags.share=2', /tags.share: .*1, got 2/],
    ['tags.share=0,5', /expected number, got "0,5"/],
    ['tags.shares=0', /choose from tags.share, /],
    ['__proto__=0', /choose from adapter.…, optimizer.…/],
    ['optimizer.learningRate=off', /expected number/],
  ])
    assert.throws(() => parseOverride(text), message);
});
