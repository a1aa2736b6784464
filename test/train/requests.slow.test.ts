import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { formatSchema } from '@murmuration/datasets';
import { describeTable, planTraining, train } from '@murmuration/run';
import { kinds, writeInputs } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

/** Creates the run, and aborts before its peer starts. */
async function create(request: object) {
  const stopping = new AbortController();
  const job = train({
    ...peerOptions,
    role: 'observer',
    ...request,
    signal: stopping.signal,
    onPlan: () => stopping.abort(),
  });
  await assert.rejects(job, { name: 'AbortError' });
}
const taskOf = async (request: object) => (await planTraining({ ...peerOptions, ...request })).task;
const refused = (request: object, message: RegExp) =>
  assert.rejects(taskOf(request), { code: 'bad-option', message });

test('train resumes a table only with its label and schema', async (t) => {
  await writeInputs(enterFolder(t), kinds.table);
  await create({ label: 'outcome', schema: 'test/test.csv' });
  for (const request of [
    {},
    { label: 'Outcome' },
    { label: 'outcome', schema: 'again/swapped/export.csv' },
    { schema: 'test/test.csv' },
  ])
    assert.equal(await taskOf(request), 'resume');
  await refused({ label: 'age' }, /Cannot predict "age".*predicts "outcome"/);
  writeFileSync('other.csv', readFileSync('test/test.csv', 'utf8').replace('weight', 'height'));
  await refused({ label: 'outcome', schema: 'other.csv' }, /another schema/);
  await refused({ model: 'owner/name' }, /another model/);
  await refused({ part: {} }, /Cannot found a part/);
});

for (const name of ['fine-tune', 'part'])
  test(`train resumes ${name} only with its model, wherever that has moved`, async (t) => {
    const { job, writeModel } = kinds[name];
    await writeModel(enterFolder(t));
    await create(job);
    mkdirSync('empty/model', { recursive: true });
    cpSync('model', 'other/model', { recursive: true });
    const weights = readFileSync('model/model.safetensors');
    writeFileSync('other/model/model.safetensors', weights.fill(0, weights.length - 64));
    for (const model of ['empty/model', 'other/model', 'owner/model'])
      await refused({ ...job, model }, /another model/);
    renameSync('model', 'moved');
    for (const model of ['model', 'moved']) assert.equal(await taskOf({ ...job, model }), 'resume');
  });

for (const name of ['fine-tune', 'part'])
  test(`train leaves nothing if it is aborted while it stores the weights of ${name}`, async (t) => {
    await kinds[name].writeModel(enterFolder(t));
    const stopping = new AbortController();
    const onProgress = ({ kind }) => kind === 'storing' && stopping.abort(new Error('enough'));
    await assert.rejects(
      train({ ...peerOptions, ...kinds[name].job, role: 'observer', signal: stopping.signal, onProgress }),
      /enough/,
    );
    assert.equal(existsSync('peer'), false);
  });

test('train resumes with a declared schema only if it has not changed', async (t) => {
  enterFolder(t);
  const request = { schema: 'schema.toml' };
  const schema =
    'label = "died"\n[columns]\nage = { center = 60, scale = 20 }\nward = [1, 2]\ndied = ["no", "yes"]\n';
  writeFileSync(request.schema, schema);
  await create(request);
  assert.equal(await taskOf(request), 'resume');
  for (const [old, changed] of [
    ['60', '61'],
    ['2]', '3]'],
    ['"died"', '"ward"'],
    ['"no"', '"never"'],
  ]) {
    writeFileSync(request.schema, schema.replace(old, changed));
    await refused(request, /another schema/);
  }
});

const followUp = 'duration = "days"\nhorizon = 30\n';
const cohortSchema = `label = "died"
[columns]
stay = { min = 0, max = 20 }
days = { min = 0, max = 400 }
seen = { min = 44001, max = 44362 }
sex = ["f", "m"]
died = [0, 1]`;

test('a declared duration and horizon make a survival model, unless options override them', async (t) => {
  enterFolder(t);
  const request = { schema: 'schema.toml', role: 'observer' };
  const planned = async (options: object) => {
    const { survival } = (await planTraining({ ...peerOptions, ...request, ...options })).run.data;
    return survival && `${survival.duration.name} ${survival.horizon}`;
  };
  for (const bad of ['horizon = 30\n', 'duration = "sex"\n']) {
    writeFileSync(request.schema, bad + cohortSchema);
    await assert.rejects(planned({}), /`duration` to name a column of numbers/);
  }
  writeFileSync(request.schema, followUp + cohortSchema);
  assert.equal(await planned({}), 'days 30');
  assert.equal(await planned({ horizon: 90 }), 'days 90');
  assert.equal(await planned({ duration: 'stay' }), 'stay 10');
  assert.equal(await planned({ label: 'sex' }), undefined);

  await create(request);
  writeFileSync('site.csv', 'stay,days,seen,sex,died\n1,2,44001,f,0');
  const { schema } = await describeTable({ paths: ['site.csv'], directory: peerOptions.directory });
  writeFileSync(request.schema, formatSchema(schema));
  assert.equal(await taskOf(request), 'resume');
  assert.equal(await planned({ directory: 'another' }), 'days 30');
  for (const changed of [followUp.replace('30', '31'), followUp.replace('days', 'stay')]) {
    writeFileSync(request.schema, changed + cohortSchema);
    await refused(request, /another schema/);
  }
});

test('a founder without data is warned of follow-up as a predictor, and of dates as durations', async (t) => {
  enterFolder(t);
  writeFileSync('schema.toml', cohortSchema);
  const noticesOf = async (duration?: string) => {
    const notices = [];
    await taskOf({
      schema: 'schema.toml',
      role: 'observer',
      duration,
      onProgress: ({ message }) => notices.push(message),
    });
    return notices.join('');
  };
  assert.match(await noticesOf(), /looks like follow-up time.*--duration "days"/);
  assert.match(await noticesOf('seen'), /44001 to 44362, so it may contain dates/);
  assert.doesNotMatch(await noticesOf('days'), /Warning/);
});

test('train names a bad or unknown option before it looks for the model', async (t) => {
  enterFolder(t);
  for (const bad of [
    { lable: 'x' },
    { train: 'lora' },
    { batch: 0 },
    { train: { kind: 'lroa' } },
    { limits: { memory: 2e9 } },
    { signal: new AbortController() },
    { data: [] },
    { data: 'notes' },
    { privacy: { epsilon: -1 } },
  ])
    await assert.rejects(
      train({ ...peerOptions, model: './absent', role: 'observer', ...bad }),
      new RegExp(`Invalid .*${Object.keys(bad)}`),
    );
  assert.equal(existsSync('peer'), false);
});
