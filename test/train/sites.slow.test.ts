import assert from 'node:assert/strict';
import { copyFileSync, existsSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { parseRunConfig } from '@murmuration/base';
import { noteProtected } from '@murmuration/budget';
import { defaultRendezvous } from '@murmuration/network';
import { readSites, saveConfig, whyBudgetProtects } from '@murmuration/peer';
import { evaluateAllSites, join, peerOf, planTraining, train } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { withPorts } from '../../packages/peer/src/ports.ts';
import { checkRunSites } from '../../packages/peer/src/sums/check-sites.ts';
import { FrozenRows } from '../../packages/peer/src/sums/frozen-rows.ts';
import { recordMetricsQuery } from '../../packages/peer/src/sums/measured-models.ts';
import { until } from '../until.ts';
import { enterFolder, peerOptions } from './local-peer.ts';
import { writeSiteTable } from './site-tables.ts';

const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
const text = { schema: undefined, label: undefined };

function prepare(t: TestContext) {
  const ledger = `${enterFolder(t)}/ledger`;
  process.env.MURMUR_PRIVACY_LEDGER = ledger;
  t.after(() => delete process.env.MURMUR_PRIVACY_LEDGER);
  for (const name of ['a', 'example']) writeSiteTable(name);
  const sites = ['a', 'b', 'c'].map(peerOf);
  return {
    sites,
    hub: { ...peerOptions, role: 'observer', schema: 'example.csv', label: 'outcome', sites },
  };
}

test('train with sites waits for all of them, and refuses what it cannot mask', async (t) => {
  const { sites, hub } = prepare(t);
  const { run } = await planTraining(hub);
  assert.deepEqual([run.sites, run.trusted?.minPeers, run.protocol], [sites.toSorted(), 3, 8]);
  for (const [change, message] of [
    [{ sites: [] }, /3 sites or more/],
    [{ sites: sites.slice(1) }, /3 sites or more/],
    [{ sites: [...sites, sites[0]] }, /listed twice/],
    [{ sites: [...sites, 'nobody'] }, /sites\.3/],
    [{ trainer: ['torch'] }, /Omit --trainer/],
    [{ patience: 3 }, /--patience would publish/],
    [{ scores: 'weigh' }, /Omit --scores/],
    [{ askPrivacy: { asked: null } }, /--ask-privacy/],
    [{ strangers: true }, /untrusted/],
    [{ minPeers: 2 }, /Omit --min-peers/],
    [{ ...text, parts: 0.25 }, /with parts/],
    [{ ...text, width: 256, layers: 6 }, /limit is 4,000,000.*download 3\d MB.*upload 11\d MB/],
    [{ role: 'guest', data: ['a.csv'] }, /does not list its id/],
  ])
    await assert.rejects(train({ ...hub, ...change }), { message });
  assert.ok(!existsSync(hub.directory));
});

test('the settings of a run with sites are refused where a site would be exposed', async (t) => {
  const { run } = await planTraining(prepare(t).hub);
  const { trusted, ...untrusted } = run;
  assert.throws(() => parseRunConfig(untrusted), /trusted/);
  for (const change of [
    { scores: { weigh: false } },
    { privacy: { asked: null } },
    { partOf: run.model.graph },
    { delta: { ...run.delta, localFrom: 1 } },
    { initial: { ...run.initial, parameters: 4_000_001 } },
  ])
    assert.throws(() => parseRunConfig({ ...run, ...change }), /sites: expected/);
});

test("a founder's privacy is asked of all sites, and such a run waits for no exact sum", async (t) => {
  const { hub } = prepare(t);
  const { plan, peer } = await train({ ...hub, privacy });
  try {
    assert.deepEqual(plan.run.privacy, { asked: { epsilon: privacy.epsilon, delta: privacy.delta } });
    await until('the study is complete', () => peer.status().secure?.complete);
    await assert.rejects(evaluateAllSites(hub), /would void its privacy guarantee/);
  } finally {
    await peer.stop();
  }
});

test('a peer with data joins only with the list of the run, and with data that may be summed', async (t) => {
  const { sites, hub } = prepare(t);
  const { link, peer } = await train(hub);
  const site = { ...peerOptions, directory: 'a', data: ['a.csv'], sites };
  const refused = (change: object, code: string, message: RegExp) =>
    assert.rejects(async () => (await join(link, { ...site, ...change })).peer.finished, { code, message });
  try {
    await refused(
      { sites: sites.with(2, peer.id) },
      'bad-sites',
      new RegExp(`only the run lists ${sites[2]}`),
    );
    await refused({ sites: undefined }, 'bad-sites', /has no list/);
    await refused({ directory: 'stranger' }, 'bad-sites', /does not list its id/);
    writeFileSync('b/policy.toml', 'ways = ["train"]');
    await refused({ directory: 'b' }, 'forbidden', /"sums"/);
    await refused({ privacy }, 'bad-sites', /--sites and --privacy.*--privacy none/);
    assert.equal(whyBudgetProtects(site.data), undefined);
    noteProtected(process.env.MURMUR_PRIVACY_LEDGER, site.data, privacy);
    await refused({}, 'data-protected', /without noise/);
  } finally {
    await peer.stop();
  }
  assert.throws(() => checkRunSites({}, site), /created without --sites/);
});

test('readSites reads files of Windows editors, and names a bad line', (t) => {
  const { sites } = prepare(t);
  for (const encoding of ['utf8', 'utf16le'] as const) {
    writeFileSync('sites.txt', `\ufeff${sites.join(' # Zürich\r\n\r\n')}`, encoding);
    assert.deepEqual(readSites('sites.txt'), sites);
  }
  assert.throws(() => readSites('a.csv'), /a\.csv, line 1/);
  assert.throws(() => readSites('none.txt'), /Cannot read the list of sites/);
});

test('FrozenRows refuses other rows in a run, and the same data in a new one until the owner agrees', async (t) => {
  const { sites } = prepare(t);
  async function answer({
    runId = 'first',
    digest = '01',
    file = 'a.csv',
    list = sites,
    newCohort = false,
    answers = true,
    privacy = null,
    memorize,
  }) {
    const store = openStore({ directory: runId });
    try {
      const rows = new FrozenRows({
        runId,
        config: { data: [file], sites: list, privacy, memorize },
        newCohort,
        store,
        checkData: async () => undefined,
      });
      await rows.check(digest);
      if (answers) await rows.approveAnswer();
    } finally {
      store.close();
    }
  }
  await answer({ digest: '00', answers: false });
  await answer({});
  await assert.rejects(answer({ digest: '02', newCohort: true }), /changed during this run/);
  await assert.rejects(answer({ digest: '02', memorize: false }), /--no-memorize is such a change/);
  await assert.rejects(answer({ runId: 'repeated' }), /another validation split/);
  const list = [...sites, peerOf('d')];
  await assert.rejects(answer({ runId: 'wider', list }), /another list of sites/);
  await answer({ runId: 'wider', list, file: 'example.csv', digest: '03' });
  writeSiteTable('a', 199);
  copyFileSync('a.csv', 'copy.csv');
  const later = { runId: 'later', digest: '02', file: 'copy.csv' };
  await assert.rejects(answer(later), /other rows.*--privacy-new-cohort/);
  await answer({ ...later, newCohort: true, answers: false });
  await answer(later);
  await answer({ runId: 'private', privacy });
  await assert.rejects(answer({ runId: 'private', privacy, digest: '02' }), /changed during this run/);
});

test('recordMetricsQuery refuses a fourth model across restarts', (t) => {
  prepare(t);
  function record(model: number): void {
    const store = openStore({ directory: 'site' });
    try {
      recordMetricsQuery(store, Uint8Array.of(model));
    } finally {
      store.close();
    }
  }
  for (const model of [1, 1, 2, 3, 1]) record(model);
  assert.throws(() => record(4), { code: 'data-summed' });
});

test('robust aggregation with sites draws a warning, and leaves the sample weights', async (t) => {
  const { hub } = prepare(t);
  const notices: string[] = [];
  const onProgress = ({ message }) => notices.push(message);
  const { run } = await planTraining({ ...hub, aggregation: 'krum', liars: 0.3, onProgress });
  assert.deepEqual(run.aggregation, (await planTraining(hub)).run.aggregation);
  assert.match(notices.join(), /ignoring --aggregation/);
});

test('a new list of sites turns rendezvous off, and a saved one keeps it', async (t) => {
  // No socket opens: the peers end where they ask for a network.
  const { env } = process;
  process.env = { ...env, MURMUR_RENDEZVOUS: '127.0.0.1:9', HTTPS_PROXY: '', https_proxy: '' };
  const { sites, hub } = prepare(t);
  t.after(() => Object.assign(process, { env }));
  const createNetwork = ({ rendezvous }) => Promise.reject(new Error(`rendezvous: ${rendezvous}`));
  const open = { ...hub, ...text, listen: undefined, mdns: undefined, width: 8, layers: 1 };
  const uses = (isOn: boolean, request: object) =>
    assert.rejects(
      withPorts({ createNetwork }, () => train({ ...open, ...request })),
      new RegExp(`rendezvous: ${isOn}`),
    );
  await uses(true, { directory: 'plain', sites: undefined });
  await uses(true, { directory: 'asked', rendezvous: true });
  await uses(false, {});
  const bootstrap = [defaultRendezvous];
  await uses(false, { bootstrap });
  const store = openStore({ directory: hub.directory });
  saveConfig(store, { sites, bootstrap, rendezvous: undefined });
  store.close();
  await uses(true, {});
});
