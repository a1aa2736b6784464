/** Question `strangers`: what do unequal peers and liars do to the others? See README.md. */
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { unpackPackage } from '../../debian-package.ts';
import type { Trainings } from '../convergence/results.ts';
import { keepDefault, resultsFolder } from '../kept-results.ts';
import { measureAttacks } from './attacks.ts';
import { allCells, measureByzfl, someCells } from './byzfl.ts';
import { measureScores } from './scores.ts';
import { measureWeights } from './weights.ts';

interface Settings extends Trainings {
  /** Folder of Fashion-MNIST; fetched unless given. */
  readonly pictures: string | undefined;
  /** Whether all cells of ByzFL's grid are trained. */
  readonly grid: boolean;
}

/** Fashion-MNIST as Debian has it. */
function fetchPictures(keep: string): string {
  const folder = join(keep, 'fashion-mnist');
  if (existsSync(folder)) return folder;
  mkdirSync(keep, { recursive: true });
  const scratch = mkdtempSync(join(keep, 'pictures-'));
  try {
    unpackPackage('dataset-fashion-mnist', scratch);
    renameSync(join(scratch, 'package/usr/share/datasets/fashion-mnist'), folder);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  return folder;
}

const parts: Readonly<Record<string, (settings: Settings) => Promise<object>>> = {
  weights: measureWeights,
  attacks: measureAttacks,
  scores: measureScores,
  async byzfl({ keep, grid, quick, pictures = fetchPictures(keep) }) {
    const results = resultsFolder(keep, pictures);
    const wanted = grid ? allCells : someCells;
    const { cells, worst } = await measureByzfl({
      folder: pictures,
      results,
      cells: quick ? wanted.map((cell) => ({ ...cell, steps: 2 })) : wanted,
      report: console.log,
    });
    return { byzflCells: cells, byzflWorst: worst };
  },
};

/** Measures all parts, or those that are named, and prints what each found. */
export async function bench(options: readonly string[]): Promise<object> {
  const { values } = parseArgs({
    args: [...options],
    options: {
      part: { type: 'string', multiple: true, default: Object.keys(parts) },
      keep: { type: 'string', default: keepDefault },
      quick: { type: 'boolean', default: false },
      pictures: { type: 'string' },
      grid: { type: 'boolean', default: false },
      workers: { type: 'string', default: '2' },
    },
  });
  const { keep, pictures, grid, quick } = values;
  const workers = Number(values.workers);
  if (!Number.isInteger(workers) || workers < 1)
    throw new Error(`--workers: expected a whole number of at least 1, got ${values.workers}`);
  const figures: Record<string, unknown> = {};
  for (const name of values.part) {
    const measure = Object.hasOwn(parts, name) ? parts[name] : undefined;
    if (!measure) throw new Error(`--part: expected some of ${Object.keys(parts).join(', ')}, got ${name}`);
    const found = await measure({ keep, workers, pictures, grid, quick });
    console.log(name, found);
    Object.assign(figures, found);
  }
  return figures;
}
