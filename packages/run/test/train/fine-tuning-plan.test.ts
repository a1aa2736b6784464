import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { planRun } from '../../src/train/recipes/fine-tuning-plan.ts';
import { paceOf, rulesOf } from '../../src/train/recipes/generalizing.ts';

const modelOf = (width: number, layers: number, contextMax = 8_192) => ({
  width,
  contextMax,
  shapes: [[49_152, width], ...Array.from({ length: 7 * layers }, () => [2 * width, width])],
});
const small = modelOf(576, 30);
const chats = (conversations: number, length: number) => ({
  conversations,
  lengths: [length],
  conversationTokens: conversations * length,
  textTokens: 0,
});
const plan = (data: ReturnType<typeof chats>, given = {}, model = small) =>
  planRun({ model, data, given, threads: 1 });

test('planRun gives conversations a context that they fit, with room for those of friends', () => {
  assert.equal(plan(chats(32, 50)).settings.context, 512);
  const long = plan(chats(32, 728)).settings;
  assert.deepEqual([long.context, long.batch], [2_048, 1]);
  assert.equal(plan(chats(32, 728), {}, modelOf(768, 6, 1_024)).settings.context, 1_024);
});

test('planRun gives a hundred times the data longer rounds, a lower rate and a longer epoch', () => {
  const [few, many] = [plan(chats(32, 50)), plan(chats(3_200, 50))];
  assert.ok(many.settings.steps > few.settings.steps);
  assert.ok(many.settings.learningRate < few.settings.learningRate);
  assert.ok(
    Math.abs((many.roundsPerEpoch * many.roundSeconds) / (few.roundsPerEpoch * few.roundSeconds) - 100) < 1,
  );
});

test('planRun leaves time for the step of a private peer on a slower machine', () => {
  const init = { model: small, data: chats(32, 50), threads: 8, awaitsPrivate: true };
  const lot = plan(init.data, { batch: 64, steps: 1 });
  const stepSeconds = lot.jobSeconds(1, 0, init.data) - lot.jobSeconds(0, 0, init.data);
  assert.ok(planRun({ ...init, given: {} }).settings.grace > Math.max(60, stepSeconds));
});

test('planRun gives a large model sparser deltas and more time for a slow peer', () => {
  const [{ settings: usual }, { settings: large }] = [
    plan(chats(32, 50)),
    plan(chats(32, 50), {}, modelOf(2_048, 28)),
  ];
  assert.ok(large.k < usual.k && large.grace > usual.grace && large.learningRate < usual.learningRate);
});

test('planRun takes 4 bits only where 8 do not fit and nobody chose', () => {
  const init = { model: modelOf(4_096, 32), data: chats(32, 50), given: {}, threads: 1 };
  const roomy = planRun({ ...init, machineBytes: 32e9 });
  const tight = { ...init, machineBytes: roomy.memoryBytes };
  const chosen = planRun(tight);
  assert.deepEqual([roomy.settings.frozenBits, chosen.settings.frozenBits], [undefined, 4]);
  assert.ok(chosen.memoryBytes < roomy.memoryBytes - 3e9);
  assert.equal(planRun({ ...tight, given: { frozenBits: 8 } }).settings.frozenBits, undefined);
  assert.equal(planRun({ ...tight, role: 'observer' }).settings.frozenBits, undefined);
});

test('planRun keeps what is given', () => {
  const given = {
    train: { kind: 'all' },
    context: 99,
    batch: 3,
    steps: 7,
    learningRate: 0.5,
    k: 5,
    grace: 1,
  };
  assert.deepEqual(plan(chats(32, 50), given).settings, { ...given, accumulate: 1 });
});

test('planRun gives LoRA the same scale whether or not it is named, unless alpha is given', () => {
  const alphaOf = (train) => plan(chats(32, 50), { train }).settings.train.alpha;
  const named = [{ rank: 8 }, { rank: 16 }, { rank: 8, alpha: 3 }].map((lora) => ({ kind: 'lora', ...lora }));
  assert.deepEqual([undefined, ...named].map(alphaOf), [64, 64, 128, 3]);
});

test('planRun makes usable settings of any data', async () => {
  const count = (max: number) => fc.integer({ min: 1, max });
  await fc.assert(
    fc.property(fc.nat(1e7), count(1e5), fc.nat(1e9), (conversations, length, textTokens) => {
      fc.pre(conversations + textTokens > 0);
      const data = {
        ...chats(conversations, length),
        ...(conversations === 0 && { lengths: [] }),
        textTokens,
      };
      const { settings, roundSeconds, memoryBytes } = plan(data);
      for (const value of [settings.context, settings.batch, settings.steps, settings.k, settings.grace])
        assert.ok(Number.isInteger(value) && value >= 1, JSON.stringify(settings));
      assert.ok(settings.learningRate > 0 && roundSeconds > 0 && memoryBytes > 0);
    }),
  );
});

test('planRun gives a new part the rate of adapters times their scale, and a trained part a low one', () => {
  const partOf = (isTrained) => ({ ...small, part: { parameters: 3e6, frozenBytes: 135e6, isTrained } });
  const rateOf = (model, given = {}) => plan(chats(32, 50), given, model).settings.learningRate;
  const all = { train: { kind: 'all' } };
  assert.deepEqual(
    [rateOf(small), rateOf(partOf(false), all), rateOf(partOf(true), all)],
    [0.002, 0.016, 0.001],
  );
});

test('planRun estimates measured jobs of SmolLM2-135M within a factor of two', () => {
  const layer = [576, 192, 192, 576, 1_536, 1_536, 1_536].map((rows) => [rows, 576]);
  const model = { ...small, shapes: [[49_152, 576], ...Array(30).fill(layer).flat()] };
  const { jobSeconds } = planRun({ model, data: chats(32, 47), given: {}, threads: 1, machineBytes: 16e9 });
  for (const [rounds, seconds] of [
    [1, 32],
    [17, 88],
    [28, 194],
  ])
    assert.ok(Math.abs(Math.log2(jobSeconds(rounds, true) / seconds)) < 1, `${rounds} rounds`);
});

test('planRun fits the shortest round of a public run to a real step and to the pool', () => {
  const minRoundOf = (given: object) => plan(chats(32, 50), given).settings.minRound as number;
  const { roundSeconds } = plan(chats(32, 50));
  assert.ok(minRoundOf({ pool: 4 }) > roundSeconds && minRoundOf({ pool: 4 }) <= 20);
  assert.ok(minRoundOf({ pool: 1_000 }) > 60);
  assert.deepEqual([minRoundOf({}), minRoundOf({ pool: 4, minRound: 7 })], [undefined, 7]);
});

const smallStepsOf = (data) =>
  planRun({ model: small, data, given: {}, threads: 1, generalizes: paceOf(data) });

test('planRun without memorizing has small steps, and smaller ones for few data', () => {
  const batches = [32, 100, 400].map((count) => smallStepsOf(chats(count, 50)).settings.batch);
  assert.deepEqual(batches, [1, 4, 8]);
});

test('paceOf replays less often for labels than for longer answers, or for labels beside text', () => {
  const periodOf = (more) => paceOf({ ...chats(100, 60), ...more }).replayEvery;
  const all = [
    { learnedTokens: 800 },
    { learnedTokens: 2_500 },
    { learnedTokens: 800, textTokens: 3_000 },
    {},
  ];
  assert.deepEqual(all.map(periodOf), [3, 1, 1, 1]);
});

test('planRun without memorizing has three windows of text in a round, and longer ones for much text', () => {
  for (const [textTokens, window] of [
    [25_600, 128],
    [51_200, 256],
    [102_400, 512],
  ]) {
    const data = { ...chats(0, 0), lengths: [], textTokens, expectsChats: true };
    const { settings, roundsPerEpoch } = smallStepsOf(data);
    assert.deepEqual(
      [
        settings.context,
        settings.batch,
        settings.steps,
        roundsPerEpoch,
        rulesOf(paceOf(data))['loss.windowMax'],
      ],
      [512, 1, 3, 60, window],
    );
  }
});

test('planRun keeps the alpha of SmolLM2 and GPT-2, and gives Granite an eighth', () => {
  const alphaOf = (width, weightRms) =>
    plan(chats(32, 50), {}, { ...modelOf(width, 30), weightRms }).settings.train.alpha;
  assert.deepEqual([alphaOf(576, 0.19), alphaOf(768, 0.127), alphaOf(1_024, 0.0187)], [64, 64, 8]);
  assert.deepEqual(
    [1e-9, 0, Number.NaN, Number.POSITIVE_INFINITY].map((rms) => alphaOf(576, rms)),
    [4, 64, 64, 64],
  );
});
