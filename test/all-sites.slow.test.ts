/** From the sites' files to what a founder without data sees and verifies. The test carries the messages. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRandom, runDigest } from '@murmuration/base';
import { createEngine } from '@murmuration/engine';
import { genesisBlockId } from '@murmuration/protocol';
import { evaluateAllSites, train, verify } from '@murmuration/run';
import { encodeQuery, nextQuery, SecureSums, summedDataOf } from '@murmuration/secure';
import { openStore, verifySignature } from '@murmuration/store';
import { allSitesView } from '../packages/cli/src/terminal/all-sites-view.ts';
import { engineInitOf } from '../packages/peer/src/engine-init.ts';
import { storeTranscript } from '../packages/peer/src/sums/stored-transcripts.ts';
import { runOf } from '../packages/run/src/run-of.ts';
import { enterFolder, peerOptions } from './train/local-peer.ts';
import { virtualTest } from './virtual-test.ts';

const { directory } = peerOptions;

/** So many visits of each patient. One row lacks its ward. */
function writeVisits(visits: number): void {
  const random = createRandom('visits');
  const rows = Array.from({ length: 200 }, (_, row) =>
    [
      `p${Math.floor(row / visits)}`,
      40 + random.below(4_000) / 100,
      row ? 'ab'[random.below(2)] : '',
      random.below(2),
      1 + random.below(900),
      'xyz'[random.below(3)],
    ].join(),
  );
  writeFileSync(
    'visits.csv',
    [`patient_id,<u>${'long '.repeat(20)}age,ward,died,days,grade`, ...rows].join('\n'),
  );
}

/** Three sites with the same rows. Returns their sums, and one site's own evaluation. */
async function sumAll(store, identities) {
  const { run, runId } = await runOf(store);
  const graph = await store.getBlob(run.model.graph);
  const engine = await createEngine(
    engineInitOf({ run, runId, graph }, store, { data: ['visits.csv'], threads: 1, niceness: 0 }),
  );
  try {
    const final = { round: 0, tensors: (await engine.open(genesisBlockId(runId))).tensors };
    await assert.rejects(engine.answerQuery({ kind: 'metrics', round: 1, tensors: runId }), {
      code: 'other-model',
    });
    const sites = identities.map(
      (self) => new SecureSums({ run: runDigest(runId), sites: run.sites, verify: verifySignature }, self),
    );
    for (let step = 0; ; step++) {
      const query = nextQuery(summedDataOf(run), sites[0].sums, final);
      if (!query) return { sums: sites[0].sums, own: await engine.evaluate() };
      for (const site of sites)
        site.answer(step, encodeQuery(summedDataOf(run), query), await engine.answerQuery(query));
      for (const site of [...sites, ...sites, ...sites])
        for (const { bytes } of sites.flatMap(({ statements }) => statements)) site.takeStatement(bytes);
    }
  } finally {
    await engine.close();
  }
}

for (const [name, task, family] of [
  ['two classes', { label: 'died' }, 'logistic'],
  ['a number', { label: 'days' }, 'linear'],
  ['three classes', { label: 'grade' }],
  ['survival', { label: 'died', duration: 'days' }],
])
  virtualTest(`a founder without data sees and verifies all sites' results: ${name}`, async (t) => {
    enterFolder(t);
    const visits = name === 'survival' ? 1 : 2;
    writeVisits(visits);
    const stores = ['a', 'b', 'c'].map((site) => openStore({ directory: site }));
    const identities = stores.map(({ identity }) => identity);
    t.after(() => stores.map((each) => each.close()));
    const sites = identities.map(({ peer }) => peer);
    const { peer: founder } = await train({
      ...peerOptions,
      ...task,
      role: 'observer',
      schema: 'visits.csv',
      sites,
    });
    await founder.stop();
    assert.match(allSitesView(await evaluateAllSites({ directory })), /Not summed yet: cohort/);
    await assert.rejects(evaluateAllSites({ directory, report: 'study.html' }), /nothing is summed yet/);

    const store = openStore({ directory });
    stores.push(store);
    const { sums, own } = await sumAll(store, identities);
    for (const { step, transcript } of sums) storeTranscript(store, step, transcript);
    const results = await evaluateAllSites({ directory, report: 'study.html' });
    const { cohort, regression, metrics } = results;
    assert.deepEqual([cohort.rows, cohort.patients, metrics.measured], [600, 600 / visits, 3 * own.measured]);
    assert.deepEqual([regression?.family, regression?.clusters], [family, family && 300]);
    assert.ok(Math.abs(metrics.loss - own.loss) < 1e-5);
    // Of two classes, a group of five patients may span the threshold.
    if (family !== 'logistic') assert.deepEqual(metrics.classification?.recall, own.classification?.recall);
    assert.deepEqual(
      metrics.classification?.support,
      own.classification?.support.map((count) => 3 * count),
    );
    assert.ok(
      !own.classification || Math.abs(metrics.classification.brier - own.classification.brier) < 1e-5,
    );
    assert.equal(metrics.regression?.rmse.toFixed(2), own.regression?.rmse.toFixed(2));
    const [view, page] = [allSitesView(results), readFileSync('study.html', 'utf8')];
    assert.doesNotMatch(view, /.{81}|NaN|Not summed/);
    const hidden = name === 'a number' ? /^ward\n {2}a +suppressed/m : /^ward *\n {2}a † .*\n {2}b .*\n\S/m;
    assert.match(view, hidden);
    assert.match(page, />a( †|<\/div><\/th><td>suppressed)/);
    assert.equal(metrics.survival?.concordance.toFixed(5), own.survival?.concordance.toFixed(5));
    assert.doesNotMatch(page, /<u>/);

    const verdict = async () => (await verify({ directory, parameters: false })).sums;
    assert.deepEqual(await verdict(), { valid: sums.length, pending: [] });
    const [{ transcript }] = sums;
    for (const damaged of [sums[1].transcript, transcript.with(900, transcript[900] ^ 1)]) {
      storeTranscript(store, 0, damaged);
      assert.ok((await verdict()).fault);
    }
  });
