import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { barChart } from '../../scripts/bench/bar-chart.ts';
import { fixed, spread, times } from '../../scripts/bench/cells.ts';
import { generatedIn } from '../../scripts/bench/pages.ts';

const benchmarks = join(import.meta.dirname, '../../scripts/bench');

test('every page and chart shows its recorded results', async () => {
  for (const name of readdirSync(benchmarks)) {
    const folder = join(benchmarks, name);
    if (!existsSync(join(folder, 'index.ts'))) continue;
    assert.ok(existsSync(join(folder, 'table.ts')), `${name} has no table.ts`);
    assert.match(
      readFileSync(join(folder, 'README.md'), 'utf8'),
      /<!-- results -->\n.*<!-- end of results -->/s,
    );
    for (const [path, text] of Object.entries(await generatedIn(folder)))
      assert.equal(
        readFileSync(path, 'utf8'),
        text,
        `${path} differs from its data. Run: npm run bench -- pages`,
      );
  }
});

test('cells show a median with its range, and never a missing figure as zero', () => {
  assert.deepEqual(
    [spread([10, 2, null, 3], 0, 's'), spread([1, 2], 1), spread([]), fixed(times(null, 100)), fixed(0)],
    ['3 s (2 to 10)', '1.5 (1.0 to 2.0)', '–', '–', '0'],
  );
});

test('cells show no sign before a figure that rounds to zero', () => {
  assert.deepEqual([fixed(-0.03, 1), fixed(-0.3, 1)], ['0.0', '-0.3']);
});

test('barChart draws the measured bars in proportion', () => {
  const bars = [1, null, 2].map((value) => ({ label: 'a', value, isOurs: false }));
  const svg = barChart('chart', [{ title: 'panel', bars, format: String }]);
  assert.deepEqual(svg.match(/(?<=<rect[^>]* width=")\d+/g), ['175', '350']);
});
