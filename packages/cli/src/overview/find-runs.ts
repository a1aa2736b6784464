import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { defaultStore } from '../default-store.ts';

/** Of more folders than this it is enough to know that they are there. */
const runsMax = 20;

const isPeerFolder = (folder: string): boolean =>
  statSync(join(folder, 'ledger.sqlite'), { throwIfNoEntry: false })?.isFile() ?? false;

/** The folder itself if it is a peer's, or else the peers' folders in it; that which commands take by default first. */
export function findRuns(folder: string): readonly string[] {
  if (isPeerFolder(folder)) return [folder];
  const inside = readdirSync(folder, { withFileTypes: true })
    .filter((entry) => !entry.isFile() && isPeerFolder(join(folder, entry.name)))
    .map(({ name }) => name);
  return inside
    .toSorted((a, b) => Number(b === defaultStore) - Number(a === defaultStore) || a.localeCompare(b))
    .slice(0, runsMax)
    .map((name) => join(folder, name));
}
