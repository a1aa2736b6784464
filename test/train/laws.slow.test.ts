/** Two laws for every setting and task: a setting changes the plan or draws a message, and naming a default changes nothing. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { peerIdOf } from '@murmuration/base';
import { flagOf, planTraining, settingTable } from '@murmuration/run';
import { ignoredSettings } from '../../packages/run/src/train/plan-warnings.ts';
import { sampleOf } from '../thorough.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { words } from './datasets.ts';
import { filesOf, type Kind, kinds, writeInputs } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const sites = [1, 2, 3].map((byte) => peerIdOf(new Uint8Array(32).fill(byte)));

/** Values that no task chooses. Each of these has its own place in a run, so one plan tests a whole group. */
const together = [
  {
    name: 'other',
    rounds: 77,
    seed: 0,
    steps: 7,
    overlap: 7,
    batch: 7,
    accumulate: 7,
    learningRate: 0.07,
    weightDecay: 0.07,
    clip: 7,
    k: 77,
    kMin: 7,
    bits: 8,
    fragments: 7,
    shift: 0.07,
    grace: 7,
    viewTimeout: 7,
    earnedAfter: 7,
    silentAfter: 7,
    stall: 7,
    voters: 7,
    optimizer: 'sgd',
    founder: sites,
    minPeers: 7,
  },
  {
    aggregation: 'krum',
    before: ['buckets'],
    liars: 0.07,
    weights: 'text',
    scores: 'shown',
    quorum: 'byzantine',
    askPrivacy: { asked: null },
  },
];
const alone = {
  train: { kind: 'lora', rank: 2 },
  width: 24,
  layers: 2,
  heads: 2,
  parts: 0.3,
  vocabulary: 300,
  texts: ['test'],
  classes: ['x', 'y', 'z'],
  classWeights: [['absent', 7]],
  pixelRange: { min: 0, max: 7 },
  thinking: 'on',
  frozenBits: 32,
  samples: 'arrays',
  loss: { kind: 'cross-entropy', labelSmoothing: 0.1 },
  mode: 'training',
  tokenizer: './absent',
  tokens: 'absent',
  targets: 'absent',
  tying: false,
  context: 24,
  schedule: 'wsd',
  decayRounds: 7,
  strangers: true,
  minRound: 7,
  anonymousShare: 0.07,
  evaluation: [{ path: 'fluency' }],
  evaluateEvery: 7,
  replay: 7,
  model: './absent',
  label: 'absent',
  schema: './absent',
  duration: 'absent',
  horizon: 7,
};
const ofText = { field: 'absent', speaker: 'absent', languages: { absent: 'English' }, sentMail: true };
/** A plan has no link, and creates no keys. */
const unplanned = ['address', 'closed', 'spare'];

async function planOf(request: object) {
  const notices: string[] = [];
  const onProgress = ({ message }) => message && notices.push(message);
  const plan = await planTraining({ ...peerOptions, data: ['train'], ...request, onProgress });
  const { nonce: _, partOf: __, initial, ...run } = plan.run;
  return { plan, run: { ...run, parameters: initial.parameters }, notices };
}

const paths = { optimizer: 'inner.optimizer.kind', founder: 'founders', minPeers: 'trusted.minPeers' };
const storedIn = (run: object, name: string) =>
  (paths[name] ?? settingTable[name].stored?.[0])?.split('.').reduce((group, key) => group?.[key], run);

/** What the planner chose, as a request. */
function chosenIn({ run, train }) {
  const chosen = {
    ...Object.fromEntries(
      Object.entries(settingTable).map(([name, { stored }]) => {
        const value = storedIn(run, name);
        return [name, value && stored?.[0].endsWith('Ms') ? value / 1_000 : value];
      }),
    ),
    ...(run.trusted?.earlyStopping && { rounds: undefined }),
    ...(!run.trusted && { earnedAfter: undefined, silentAfter: undefined, stall: undefined }),
    shift: run.delta.shift?.gain,
    weights: run.aggregation.weights ?? 'equal',
    scores: run.scores ? 'weigh' : 'none',
    schedule: run.inner.schedule.kind,
    founder: undefined,
    context: run.data.context,
    pixelRange: run.data.pixelRange,
    replay: run.fineTuning?.replay ?? 0,
    strangers: !run.trusted,
    train: run.partOf ? undefined : train,
    tying: true,
  };
  return Object.entries(chosen).filter(([, value]) => value !== undefined);
}

/** Each item is in another three of seven subsets, so it appears without any other item, which it might change. */
const masks = [...Array(128).keys()].filter((mask) => mask.toString(2).replaceAll('0', '') === '111');
const separating = (items: unknown[]) =>
  Array.from({ length: 7 }, (_, subset) =>
    items.filter((_, index) => (masks[index % masks.length] >> subset) & 1),
  );

/** There the value is the default: the tiny models have no copy to tie, nor the encoder a matrix to quantize, and ONNX reads arrays. */
const defaultsOf = {
  'fine-tune': ['tying'],
  encoder: ['frozenBits'],
  'image-encoder': ['frozenBits'],
  speech: ['frozenBits'],
  onnx: ['samples', 'tying'],
};

/** Every plan reads the data again, so they are short. */
async function writeShortInputs(folder: string, kind: Kind) {
  const files = Object.entries(await filesOf(kind, 0.1))
    .filter(([path]) => /^(train|test)\//.test(path))
    .map(([path, content]) => [
      path,
      typeof content === 'string'
        ? content.split('\n', path.endsWith('.csv') ? 100 : 12).join('\n')
        : content,
    ]);
  // The preset for differential privacy needs twelve layers.
  const deep = kind === kinds['fine-tune'] && {
    writeModel: () => writeTinyChatModel('model', words.join(' '), { layers: 12 }),
  };
  await writeInputs(folder, { ...kind, ...deep, data: () => Object.fromEntries(files) });
}

test('every setting has a value here', () => {
  const names = [...[...together, alone].flatMap(Object.keys), ...unplanned];
  assert.deepEqual(names.sort(), Object.keys(settingTable).sort());
});

test('a plan refuses the options that its peer would refuse, and warns of those without effect', async (t) => {
  const { table } = kinds;
  await writeShortInputs(enterFolder(t), table);
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'row' };
  for (const options of [{ privacy, patience: 3 }, { launch: 'torchrun' }])
    await assert.rejects(planOf({ ...table.job, ...options }), { code: 'bad-settings' });
  const { notices } = await planOf({ ...table.job, privacyUnits: 100, pool: 2 });
  assert.match(notices.join(), /ignoring --privacy-units.*10000 rounds overfit/);
});

for (const [task, kind] of sampleOf(Object.entries(kinds), 4)) {
  const job = { ...kind.job, ...(kind.quick?.width && { width: 16, layers: 1 }) };

  test(`every setting changes the plan of ${task}, or draws a message`, async (t) => {
    await writeShortInputs(enterFolder(t), kind);
    const usual = await planOf(job);
    const ignored = Object.fromEntries(
      ignoredSettings[usual.plan.task].map((name) => [name, alone[name] ?? ofText[name]]),
    );
    const warned = await planOf({ ...job, ...ignored });
    assert.deepEqual(warned.run, usual.run);
    for (const name in ofText)
      assert.equal(warned.notices.join().includes(`--${name.replace('Mail', '-mail')}`), name in ignored);
    const silent: string[] = [];
    for (const { ...group } of together) {
      if (task === 'speech' && group.askPrivacy) {
        await assert.rejects(planOf({ ...job, ...group }), /Cannot use speech with --ask-privacy/);
        delete group.askPrivacy;
      }
      const { run } = await planOf({ ...job, ...group });
      silent.push(
        ...Object.keys(group).filter((name) =>
          isDeepStrictEqual(storedIn(run, name), storedIn(usual.run, name)),
        ),
      );
    }
    for (const [name, value] of Object.entries(alone)) {
      const other =
        name in ignored
          ? warned
          : await planOf({ ...job, [name]: value }).catch((error) => assert.ok(error.facts, error));
      if (!other) continue;
      const flag = flagOf(value === false ? `no-${name}` : name);
      const isTold = other.notices.some((each) => each.includes(flag) && !usual.notices.includes(each));
      if (isDeepStrictEqual(other.run, usual.run) && !isTold) silent.push(name);
    }
    assert.deepEqual(silent, defaultsOf[task] ?? []);
  });

  test(`naming the defaults of ${task} changes nothing`, async (t) => {
    await writeShortInputs(enterFolder(t), kind);
    const founders = [
      {},
      { pool: 2 },
      ...(kind.unit ? [{ privacy: { epsilon: 30, delta: 1e-6, unit: kind.unit }, ...kind.declared }] : []),
      ...(job.part || job.parts || !kind.unit ? [] : [{ sites, role: 'observer' }]),
    ];
    for (const founder of founders) {
      const usual = await planOf({ ...job, ...founder });
      if (task === 'fine-tune' && founder.privacy) assert.ok(usual.plan.recipe['privacy.rateFactor']);
      const chosen = chosenIn(usual.plan);
      for (const named of founder === founders[0] ? separating(chosen) : [chosen]) {
        const { run, notices } = await planOf({ ...job, ...founder, ...Object.fromEntries(named) });
        assert.deepEqual(run, usual.run);
        assert.deepEqual(
          notices.filter((notice) => !usual.notices.includes(notice)),
          [],
        );
      }
    }
  });
}
