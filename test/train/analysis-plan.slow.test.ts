import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { parseRunConfig, runIdOf } from '@murmuration/base';
import { join, peerOf, planTraining, readSent, train } from '@murmuration/run';
import { endedWarning } from '../../packages/cli/src/words/absence-in-words.ts';
import { checkRunIn } from '../../packages/peer/src/policy/check-policy.ts';
import { checkRunPlan } from '../../packages/peer/src/sums/plan-approval.ts';
import { siteWarnings } from '../../packages/peer/src/sums/site-warnings.ts';
import { until } from '../until.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const schema = `[columns]
died = [0, 1]
stage = [1, 2, 3]
Arm = ["placebo", "Drüg"]
age = { min = 20, max = 100 }
smoker = { min = 0, max = 1 }
days = { min = 0, max = 400 }`;
const model = (covariates = '"arm", "stage"') => `[[models]]\nname = "m"\ncovariates = [${covariates}]\n`;
const plan = `group_by = "smoker"
${model()}reference = { stage = 2, ARM = "drüg" }
subgroup = { stage = [3, 2], smoker = 1, age = { min = 65, max = 90 } }`;
const survival = { duration: 'days' };

function prepare(t: TestContext) {
  process.env.MURMUR_PRIVACY_LEDGER = `${enterFolder(t)}/ledger`;
  t.after(() => delete process.env.MURMUR_PRIVACY_LEDGER);
  writeFileSync('schema.toml', schema);
  writeFileSync('plan.toml', plan);
  writeFileSync(
    'a.csv',
    'died,stage,arm,age,smoker,days\n0,1,placebo,50,0,100\n1,2,placebo,60,1,200\n0,3,placebo,70,1,300\n',
  );
  const shared = { ...peerOptions, sites: ['a', 'b', 'c'].map(peerOf), plan: 'plan.toml' };
  return {
    hub: { ...shared, role: 'observer', schema: 'schema.toml', label: 'died' },
    site: { ...shared, directory: 'a', data: ['a.csv'] },
  };
}

test("a plan gets the schema's spelling, however its file is saved", async (t) => {
  const { hub } = prepare(t);
  for (const [mark, encoding] of [
    ['\ufeff', 'utf8'],
    ['\ufeff', 'utf16le'],
    ['', 'latin1'],
  ] as const) {
    writeFileSync('plan.toml', mark + plan.replaceAll('\n', '\r\n'), encoding);
    const { run } = await planTraining(hub);
    assert.deepEqual(run.study.plan, {
      training: false,
      groupBy: 'smoker',
      models: [
        {
          name: 'm',
          covariates: [
            { column: 'Arm', reference: 'Drüg' },
            { column: 'stage', reference: '2' },
          ],
          missing: 'complete-cases',
          adjustForSite: false,
          subgroup: [
            { column: 'age', min: 65, max: 90 },
            { column: 'smoker', min: 1, max: 1 },
            { column: 'stage', levels: ['2', '3'] },
          ],
        },
      ],
    });
  }
});

test('a finished study suggests `extend` only if it trains a model', async (t) => {
  const { hub } = prepare(t);
  assert.doesNotMatch(endedWarning((await planTraining(hub)).run), /extend/);
  writeFileSync('plan.toml', 'training = true');
  assert.match(endedWarning((await planTraining(hub)).run), /murmur extend/);
});

test('train refuses a bad plan before it creates anything', async (t) => {
  const { hub } = prepare(t);
  for (const [text, message, change] of [
    ['', /plan\.toml: it is empty/],
    ['training = no', /plan\.toml: line 1/],
    ['groupby = "arm"', /unknown key "groupby".*group_by/],
    [`${model()}training = true`, /above the first/],
    ['[models]', /begin with \[\[models/],
    ['min_cell_count = 4', /min_cell_count.*5/],
    ['ordered = ["stage"]', /expected levels by column/],
    ['ordered.stage = [1, 4]', /ordered: "stage" has no level "4"/],
    ['ordered.stage = [1, 1]', /listed twice/],
    ['ordered.age = false', /has no levels/],
    ['group_by = "age"', /coded 0\/1/],
    ['curves = ["arm"]', /no --duration/],
    ['curves = ["died"]', /is the label/, survival],
    ['times = [2, 1]', /do not rise/, survival],
    [model('"sex"'), /model "m".*no column "sex"/],
    [model('"age", "AGE"'), /"age" is listed twice/],
    [model() + model(), /"m" is listed twice/],
    [model('"Died"'), /is the label/],
    [model('"age"'), /has 3 classes/, { label: 'stage' }],
    [`${model()}subgroup.days = 1`, /is the duration/, survival],
    [`${model()}subgroup.age = { min = 2, max = 1 }`, /reversed/],
    [`${model()}subgroup.stage.min = 2`, /is a category/],
    [`${model()}reference.stage = 4`, /no level "4"/],
    [`${model()}reference.age = 4`, /not among the covariates/],
    [`${model('"age"')}reference.age = 4`, /has no levels/],
    [`${model()}adjust_for_site = false`, /always stratified/, survival],
    [plan, /none\.toml/, { plan: 'none.toml' }],
    [plan, /Pass --sites/, { sites: undefined }],
    [plan, /--plan with --privacy/, { privacy: { epsilon: 8, delta: 1e-6, unit: 'row' } }],
    [plan, /needs a table/, { schema: undefined, label: undefined }],
  ]) {
    writeFileSync('plan.toml', text);
    await assert.rejects(train({ ...hub, ...change }), { message });
  }
  assert.ok(!existsSync(hub.directory));
});

test("a founder's settings are refused if their study does not fit them", async (t) => {
  const { run } = await planTraining(prepare(t).hub);
  const { sites: _, ...unmasked } = run;
  assert.throws(() => parseRunConfig(unmasked), /study: expected sites/);
  assert.throws(() => parseRunConfig({ ...run, protocol: 7 }), /expected 9/);
  const data = { ...run.data, columns: run.data.columns.slice(1) };
  assert.throws(() => parseRunConfig({ ...run, data }), /no column "stage"/);
});

test('competing events need a plan without training, and a clear order', async (t) => {
  const request = { ...prepare(t).hub, ...survival, label: 'stage' };
  const ordered = { ...request, classes: ['3', '1', '2'] };
  writeFileSync('plan.toml', model('"age"'));
  await assert.rejects(planTraining(request), /--classes CENSORED,EVENT,COMPETING/);
  assert.deepEqual((await planTraining(ordered)).run.data.label.classes, ordered.classes);
  writeFileSync('plan.toml', 'training = true');
  await assert.rejects(planTraining(ordered), /needs two values/);
});

test('checkRunPlan accepts the same meaning, and names what differs', async (t) => {
  const { hub, site } = prepare(t);
  const { run } = await planTraining(hub);
  const approve = (text: string, study = run.study) =>
    checkRunPlan({ ...run, study }, { ...site, plan: { path: 'own.toml', text } });
  approve(
    `training = false # agreed\n${plan.replace(/subgroup.*/, '[models.subgroup]\nAge = { max = 90, min = 65.0 }\nsmoker = 1\nstage = ["2", 3]')}`,
  );
  approve(plan, { ...run.study, cellMin: 10 });
  assert.throws(() => approve(plan, { cellMin: 5 }), /created without one/);
  for (const [text, message] of [
    [`training = true\n${plan}`, /own\.toml: training is false in the run, and true in the file\./],
    [`min_cell_count = 6\n${plan}`, /min_cell_count is 5/],
    [plan.replace('65', '66'), /subgroup of model "m"/],
    [plan.replace('stage = 2', 'stage = 3'), /reference of model "m"/],
    [plan.replace('"m"', '"n"'), /models is \["m"\]/],
  ])
    assert.throws(() => approve(text), message);
});

test('a site sends no figures in a run that it has not approved', async (t) => {
  const { hub, site } = prepare(t);
  const { link, peer } = await train(hub);
  const refused = (change: object, message: RegExp) =>
    assert.rejects(async () => (await join(link, { ...site, ...change })).peer.finished, { message });
  try {
    await refused({ plan: undefined }, /pass it with --plan/);
    writeFileSync('other.toml', model());
    await refused({ plan: 'other.toml' }, /differs from other\.toml/);
    writeFileSync('a/policy.toml', 'min_cell_count = 10');
    await refused({}, /cell count of 5.*min_cell_count = 10 in its --plan/);
    writeFileSync('a/policy.toml', 'min_patients = 4');
    await refused({}, /too few patients.*\(3\).*min_patients = 4/);
    assert.deepEqual(
      readSent(site).lines.filter(({ kind }) => /masked|sum|delta|contribution/.test(kind)),
      [],
    );
  } finally {
    await peer.stop();
  }
});

test('a tiny site is warned, and stops when its policy gets a minimum', async (t) => {
  const { hub, site } = prepare(t);
  const warnings: string[] = [];
  const { peer } = await train({
    ...hub,
    ...site,
    role: 'guest',
    onEvent: (event) => warnings.push(...(event.warnings ?? [])),
  });
  try {
    await until('it is warned', () => /fewer than 20 patients/.test(warnings.join()));
    writeFileSync('a/policy.toml', 'min_patients = 4');
    await assert.rejects(peer.finished, { code: 'forbidden' });
  } finally {
    await peer.stop();
  }
});

test("a policy's cell count raises that of a new run, and a run of 0.7.0 is refused", async (t) => {
  const { hub } = prepare(t);
  mkdirSync(hub.directory);
  writeFileSync(`${hub.directory}/policy.toml`, 'min_cell_count = 11');
  const { study, ...others } = (await planTraining({ ...hub, plan: undefined })).run;
  assert.deepEqual(study, { cellMin: 11, ordered: [{ column: 'stage', levels: ['1', '2', '3'] }] });
  const run = parseRunConfig({ ...others, protocol: 7 });
  assert.throws(() => checkRunIn(hub.directory, run, new Uint8Array()), /no minimum cell count/);
  const check = () =>
    siteWarnings(20, undefined, { run, runId: runIdOf(run) }, { getSetting: () => undefined });
  assert.throws(check, /This run.*one by one/);
});

test('numeric levels are ordered unless the plan differs, and a site approves the order', async (t) => {
  const { hub, site } = prepare(t);
  const { run } = await planTraining(hub);
  const { ordered, ...earlier } = run.study;
  assert.deepEqual(ordered, [{ column: 'stage', levels: ['1', '2', '3'] }]);
  checkRunPlan({ ...run, study: earlier }, site);
  writeFileSync('plan.toml', `ordered = { stage = false, arm = ["drüg", "placebo"] }\n${plan}`);
  const declared = (await planTraining(hub)).run;
  assert.deepEqual(declared.study.ordered, [{ column: 'Arm', levels: ['Drüg', 'placebo'] }]);
  checkRunPlan(declared, site);
  for (const study of [run.study, earlier])
    assert.throws(() => checkRunPlan({ ...run, study }, site), /ordered.Arm is absent in the run/);
});
