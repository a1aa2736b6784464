import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { listedEntriesMax } from '../defaults.ts';

function entriesOf(folder: string): readonly string[] {
  try {
    const names = readdirSync(folder).filter((name) => !name.startsWith('.'));
    return names.sort().map((name) => join(folder, name));
  } catch {
    return [];
  }
}

/** The paths exactly `depth` levels below a folder, through links, without hidden and unreadable ones. */
export function entriesBelow(folder: string, depth: number): readonly string[] {
  if (depth === 0) return [folder];
  return entriesBelow(folder, depth - 1)
    .flatMap(entriesOf)
    .slice(0, listedEntriesMax);
}
