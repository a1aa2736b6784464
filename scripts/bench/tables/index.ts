import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import type { Sides } from '../record.ts';
import { ask, flags, rivals, setUp } from './setup.ts';
import { runStudy } from './study.ts';

/** Log loss, RMSE, or for survival, which has no `xgboost`, the concordance index. */
interface Scores {
  readonly metric: string;
  readonly ours: number;
  readonly linear: number;
  readonly xgboost?: number;
  readonly largestSite: number;
  readonly riskErrorPercent?: number;
}

export interface Result extends Scores {
  readonly name: string;
  readonly gapPercent: number | undefined;
  readonly rounds: number;
  readonly seconds: number;
}

function summaryOf(results: readonly Result[]): object {
  const gaps = results.flatMap(({ gapPercent }) => gapPercent ?? []).sort((a, b) => a - b);
  const middle = gaps.slice(Math.floor((gaps.length - 1) / 2), Math.floor(gaps.length / 2) + 1);
  const survival = results.filter(({ gapPercent }) => gapPercent === undefined);
  return {
    tables: results.filter((result) => !survival.includes(result)),
    survival,
    medianGapPercent: middle.reduce((sum, gap) => sum + gap, 0) / middle.length,
    worstGapPercent: gaps.at(-1),
    meanRiskErrorPercent: Math.max(
      ...results.flatMap(({ riskErrorPercent }) => riskErrorPercent ?? []).map(Math.abs),
    ),
    concordanceGap: Math.max(...survival.map(({ ours, linear }) => linear - ours)),
  };
}

export async function bench(options: readonly string[], recorded: Sides): Promise<object> {
  const { values, positionals } = parseArgs({
    args: [...options],
    options: { ...flags, quick: { type: 'boolean', default: false } },
    allowPositionals: true,
  });
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-tables-'));
  try {
    const { murmur, python } = setUp(directory, values);
    const results: Result[] = [];
    const folders = resolve(values.keep ?? directory);
    for (const [name, task] of Object.entries(
      ask<Record<string, string[]>>(
        python,
        rivals,
        'write',
        values.tables ?? (values.quick ? 'diabetes' : 'reported'),
        folders,
      ),
    )) {
      const folder = join(folders, name);
      const figures = await recorded.once(name, async () => {
        const startedMs = performance.now();
        const rounds = await runStudy({ murmur, folder, task: [...task, ...positionals] });
        const seconds = (performance.now() - startedMs) / 1_000;
        const scores = ask<Scores>(python, rivals, 'score', name, folder);
        const gapPercent =
          scores.xgboost && 100 * (scores.ours / Math.min(scores.linear, scores.xgboost) - 1);
        return { ...scores, gapPercent, rounds, seconds };
      });
      results.push({ name, ...figures });
      const shown = Object.entries(figures).flatMap(([key, value]) =>
        typeof value !== 'number' ? [] : `${key} ${Number(value.toPrecision(4))}`,
      );
      console.log(`${name}: ${shown.join(', ')}`);
    }
    return summaryOf(results);
  } finally {
    removeTree(directory);
  }
}
