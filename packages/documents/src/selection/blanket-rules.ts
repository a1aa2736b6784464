/**
 * The `.gitignore` of a data folder keeps bulk out of git, and marks nothing as private. Only its blanket rules are
 * lifted: `private/` must not be read because the last other note was deleted.
 */
import { type Dirent, existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { nameIn } from './folders.ts';
import { ruleOfLines } from './ignore-files.ts';
import { isAboutData, passedOverReason } from './passed-over.ts';

const blanket = /^[*/]+(\.(\*|txt|md|html|pdf|json|csv|tsv|gz|zst))*$|\.(jsonl|parquet)(\.gz|\.zst)?$/;

const isData = (name: string): boolean => !passedOverReason(basename(name)) && !isAboutData(basename(name));

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return []; // The search reports why.
  }
}

/** The text of a `.gitignore`, without those rules if it ignores all data: `matches` of a pattern, or else the folder's. */
export function withoutBlanketRules(text: string, folder: string, matches?: readonly string[]): string {
  const lines = text.split('\n').map((line) => line.trimEnd());
  const kept = lines.filter((line) => !blanket.test(line) && !existsSync(join(folder, `${line}.dvc`)));
  const isAllowlist = lines.some((line) => /^!.*[^*/]/.test(line) && isData(line.slice(1)));
  if (isAllowlist || kept.length === lines.length) return text;
  const ignores = ruleOfLines(text, 'ignored');
  const isBulk = (path: string, isFolder = false): boolean =>
    !isData(path) || Boolean(ignores(nameIn(folder, path, isFolder))) || (isFolder && hasOnlyBulk(path));
  const hasOnlyBulk = (path: string): boolean =>
    entriesOf(path).every((entry) => isBulk(join(path, entry.name), entry.isDirectory()));
  return (matches?.every((path) => isBulk(path)) ?? hasOnlyBulk(folder)) ? kept.join('\n') : text;
}
