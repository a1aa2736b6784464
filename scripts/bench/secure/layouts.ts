/** The same rows, divided among sites in several ways and trained on with and without `--sites`, against pooled regression. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree } from '@murmuration/system';
import { ask } from '../tables/setup.ts';
import { type SiteStudy, trainSites } from './site-engines.ts';

const script = join(import.meta.dirname, 'layouts.py');

interface Cell {
  readonly table: string;
  readonly events: number;
  readonly layout: string;
}

interface Study extends SiteStudy {
  readonly cell: Cell;
  readonly pooled: number;
}

/** The scores are log losses or Brier scores, as means over the seeds. */
interface Layout extends Cell {
  readonly isMasked: boolean;
  readonly ours: number;
  readonly pooled: number;
  readonly gapPercent: number;
}

export async function compareLayouts(
  { python }: { readonly python: string },
  directory: string,
  isQuick: boolean,
): Promise<{ readonly layoutWorstPercent: number; readonly layouts: readonly Layout[] }> {
  const studies = ask<readonly Study[]>(python, script, join(directory, 'layouts')).slice(
    0,
    isQuick ? 1 : undefined,
  );
  const layouts: Layout[] = [];
  for (const [name, seeds] of Map.groupBy(studies, ({ cell }) => Object.values(cell).join(', ')))
    for (const isMasked of [true, false]) {
      let [ours, pooled] = [0, 0];
      for (const study of seeds) {
        const folder = mkdtempSync(join(directory, 'sites-'));
        const { loss, survival } = await trainSites(study, isMasked, folder);
        removeTree(folder);
        ours += (survival?.brier ?? loss) / seeds.length;
        pooled += study.pooled / seeds.length;
      }
      const gapPercent = 100 * (ours / pooled - 1);
      layouts.push({ ...(seeds[0] as Study).cell, isMasked, ours, pooled, gapPercent });
      console.log(`${name}, ${isMasked ? 'masked' : 'unmasked'}: ${gapPercent.toFixed(2)} % above pooled`);
    }
  return { layoutWorstPercent: Math.max(...layouts.map(({ gapPercent }) => gapPercent)), layouts };
}
