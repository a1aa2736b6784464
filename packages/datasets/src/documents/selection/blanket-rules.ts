/**
 * The `.gitignore` of a data folder keeps bulk out of git, and marks nothing as private. Only its blanket rules are
 * lifted: `private/` must not be read because the last other note was deleted.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isAboutData, passedOverReason } from '../passed-over.ts';
import { nameIn } from './folders.ts';
import { ruleOfLines } from './ignore-files.ts';

const blanket = /^[*/]+(\.(\*|txt|md|html|pdf|json|csv|tsv|gz|zst))*$|\.(jsonl|parquet)(\.gz|\.zst)?$/;

const isData = (name: string): boolean => !passedOverReason(basename(name)) && !isAboutData(basename(name));

/** The text of a `.gitignore`, without those rules if it ignores all data: `matches` of a pattern, or else the folder's. */
export function withoutBlanketRules(text: string, folder: string, matches?: readonly string[]): string {
  const lines = text.split('\n').map((line) => line.trimEnd());
  const kept = lines.filter((line) => !blanket.test(line) && !existsSync(join(folder, `${line}.dvc`)));
  const isAllowlist = lines.some((line) => /^!.*[^*/]/.test(line) && isData(line.slice(1)));
  if (isAllowlist || kept.length === lines.length) return text;
  const names =
    matches?.map((path) => nameIn(folder, path, false)) ??
    readdirSync(folder, { withFileTypes: true }).map((entry) =>
      entry.isDirectory() ? `${entry.name}/*` : entry.name,
    );
  const data = names.filter((name) => isData(name.replace(/\/\*$/, '')));
  return data.length > 0 && data.every(ruleOfLines(text, 'ignored')) ? kept.join('\n') : text;
}
