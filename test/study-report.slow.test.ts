/** From the sites' files to what a study prints. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createRandom, thisRelease } from '@murmuration/base';
import { encodeTable } from '@murmuration/datasets';
import { peerOf, planTraining } from '@murmuration/run';
import { readSums, summedDataOf } from '@murmuration/secure';
import { chromium } from 'playwright-core';
import { allSitesView } from '../packages/cli/src/terminal/all-sites-view.ts';
import { scorePredictions } from '../packages/engine/src/evaluator/sites/score-predictions.ts';
import { curveSections } from '../packages/run/src/use/all-sites/curve-sections.ts';
import { resultsOf } from '../packages/run/src/use/all-sites/read-results.ts';
import { resultsPage } from '../packages/run/src/use/all-sites/results-page.ts';
import { lifeTable } from '../packages/secure/src/study/life-table.ts';
import { isolatedRows } from '../packages/secure/test/study/isolated-rows.ts';
import { model, sumsOf, withPlan } from '../packages/secure/test/study/plain-sums.ts';
import { findBrowser } from './harness/find-browser.ts';
import { enterFolder, peerOptions } from './train/local-peer.ts';

const sites = ['a', 'b', 'c'];

/** Site a lacks 20 outcomes, and has the only two patients with HIV and another dose. Site b lacks the lactate. */
function writeSites(): void {
  const random = createRandom('report');
  for (const site of sites) {
    const rows = Array.from({ length: 200 }, (_, row) => {
      const isRare = site === 'a' && row < 2;
      const [died, lactate] = [
        site === 'a' && row >= 180 ? '' : random.below(2),
        site === 'b' ? '' : random.below(90) / 10,
      ];
      return [
        row % 25,
        `<u>${'uvwxyz'[random.below(6)]}`,
        1 + random.below(2),
        isRare ? 2 : 1,
        isRare ? 80 : 40,
        lactate,
        1 + random.below(900),
        died,
      ].join();
    });
    writeFileSync(`${site}.csv`, ['surgeon_id,ward,sex,hiv,dose,lactate,days,died', ...rows].join('\n'));
  }
}

async function reportOf(t, task, adapt = (data) => data) {
  enterFolder(t);
  writeSites();
  const { run } = await planTraining({
    ...peerOptions,
    role: 'observer',
    schema: 'a.csv',
    label: 'died',
    sites: sites.map((site) => peerOf(site)),
    ...task,
  });
  const inferred = summedDataOf(run);
  const rare = ['hiv', 'dose'].map((name) => ({ name, type: 'number', center: 1, scale: 10 }));
  const data = adapt({
    ...inferred,
    columns: [...inferred.columns.filter(({ name }) => !/hiv|dose/.test(name)), ...rare],
  });
  const rows = await Promise.all(
    sites.map(async (site) => (await encodeTable([`${site}.csv`], data, { withExactRows: true })).exactRows),
  );
  const sums = sumsOf(data, rows, scorePredictions);
  assert.deepEqual(isolatedRows(data, rows, sums), { combinations: [], weights: [], bins: [] });
  const results = { sites, ...resultsOf(data, readSums(data, sums)) };
  const [view, page] = [allSitesView(results), resultsPage({ run, runId: 'run' }, results)];
  assert.doesNotMatch(view, /.{81}|NaN|undefined/);
  assert.doesNotMatch(page, /<u>|NaN|undefined/);
  return { results, view, page };
}

test('a study counts patients and exclusions, and prints no mean of a suppressed count', async (t) => {
  const { results, view } = await reportOf(t, {});
  assert.deepEqual([results.regression.clusters, results.version], [undefined, thisRelease.version]);
  for (const expected of [
    /Cohort: 580 patients/,
    /excluded: no outcome +20\n/,
    /undeclared identifier/,
    /^sex +0\.\d+\n {2}1 +\d+ \(/m,
    /^hiv\n {2}1 +suppressed\n {2}2 +suppressed\ndose +suppressed\n/m,
    /Missing values of lactate have an indicator/,
    /^AUC +0\.[45]/m,
  ])
    assert.match(view, expected);
});

test('a survival study of six groups fits a terminal, and has its plots', async (t) => {
  const { view, page } = await reportOf(t, { duration: 'days' }, (data) =>
    withPlan(data, [model('<u>', 'ward lactate')], { groupBy: 'ward' }),
  );
  for (const expected of [
    /χ² = .*df = 5/,
    /Hazard ratio/,
    /Brier score is no better/,
    /median \(IQR\)/,
    /on 380 rows/,
    /200\swith\smissing/,
    /^concordance index +0\.[45]/m,
    /^Column .*<u>z +p$/m,
  ])
    assert.match(view, expected);
  for (const label of ['Survival', 'Forest plot', 'Calibration'])
    assert.ok(page.includes(`aria-label="${label}"`), label);
});

test('the reference is named with the levels that have joined it', async (t) => {
  const hiv = { name: 'hiv', type: 'category', categories: ['1', '2'] };
  const { view } = await reportOf(t, {}, (data) => ({ ...data, columns: data.columns.with(-2, hiv) }));
  assert.match(view, /^hiv\n {2}1 \+ 2 +reference\n {2}2 +rare$/m);
});

test('a curve keeps the day on which all follow-up ends, and not a tail that most have left', () => {
  const lastTimeOf = (censored) => {
    const points = lifeTable(100, [
      { time: 45, events: [10], censored: [0, 0] },
      { time: 90, events: [10], censored },
    ]);
    const cohort = { columns: [{ name: 'died', categories: [{}, {}] }] };
    return curveSections({ column: null, groups: [{ name: 'all', rows: 100, points }] }, cohort, 5)[0]
      .table.at(-1)[0]
      .trim();
  };
  assert.deepEqual([lastTimeOf([0, 80]), lastTimeOf([60, 10])], ['90', '45']);
});

test('Table 1 of six groups breaks no word or percentage, on a screen or on A4', {
  skip: !findBrowser() && 'no Chromium on the path',
}, async (t) => {
  const browser = await chromium.launch({ executablePath: findBrowser() });
  t.after(() => browser.close());
  const { page } = await reportOf(t, {}, (data) => withPlan(data, [], { groupBy: 'ward' }));
  for (const [media, width] of [
    ['screen', 1_000],
    ['print', 658],
  ]) {
    const tab = await browser.newPage({ viewport: { width, height: 800 } });
    await tab.emulateMedia({ media });
    await tab.setContent(page);
    const words = await tab.locator('table:has-text("median (IQR)") td').evaluateAll((cells) =>
      cells.flatMap((cell) =>
        [...cell.textContent.matchAll(/\S+(\s%\))?/g)].map(({ 0: word, index }) => {
          const range = new Range();
          range.setStart(cell.firstChild, index);
          range.setEnd(cell.firstChild, index + word.length);
          return { word, lines: range.getClientRects().length, right: range.getBoundingClientRect().right };
        }),
      ),
    );
    assert.ok(words.some(({ word }) => word === 'suppressed'));
    assert.deepEqual(
      words.filter(({ lines, right }) => lines > 1 || right > width),
      [],
    );
  }
});
