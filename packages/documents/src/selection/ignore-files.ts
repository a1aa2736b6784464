/** What the files of one folder mark as not to be shared. */

import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { createContext, Script } from 'node:vm';
import { throwIfHeld } from '@murmuration/system';
import ignore from 'ignore';
import * as z from 'zod';
import type { Reason } from '../errors.ts';
import { inArchive } from '../source/zip-archive.ts';
import { isPresent } from '../source/zip-folder.ts';
import { beginningOf } from '../source/zip-member.ts';
import { filterTimeoutMs, ignoreFileBytesMax } from './defaults.ts';

/** Returns why a path within the folder is ignored, `false` if a rule such as `!a.md` keeps it, or else nothing. */
export type IgnoreRule = (name: string) => Reason | false | undefined;

const obsidianFile = '.obsidian/app.json';
export const ignoreFiles: readonly string[] = ['.ignore', '.gitignore', obsidianFile];

export const hasIgnoreFile = (folder: string): boolean =>
  ignoreFiles.some((name) => isPresent(join(folder, name)));

function textOf(path: string): string {
  const file = inArchive(path) ?? statSync(path);
  if (file instanceof Map || ('isFile' in file && !file.isFile())) return '';
  if (file.size > ignoreFileBytesMax) throw new RangeError(`${path} is too large`);
  const bytes = 'archive' in file ? beginningOf(file, 2 * ignoreFileBytesMax) : readFileSync(path);
  // PowerShell's `>` writes UTF-16.
  return new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : 'utf-8').decode(bytes).normalize();
}

export function ruleOfLines(text: string, reason: string): IgnoreRule {
  const rules = ignore({ allowRelativePaths: true }).add(text);
  return (name) => {
    const { ignored, unignored } = rules.test(name);
    if (ignored) return { reason, code: 'ignore-file' };
    return unignored ? false : undefined;
  };
}

/** A filter is the beginning of a path, or `/a regular expression/`. */
function obsidianFilter(filter: string): (name: string) => boolean {
  if (!/^\/.+\/$/.test(filter)) return (name) => name.toLowerCase().startsWith(filter.toLowerCase());
  const context = createContext({ pattern: new RegExp(filter.slice(1, -1), 'i') });
  const test = new Script('pattern.test(name)');
  return (name) => test.runInContext(Object.assign(context, { name }), { timeout: filterTimeoutMs });
}

const obsidianSettings = z.object({ userIgnoreFilters: z.array(z.string().trim()).nullish() });

function obsidianRule(text: string): IgnoreRule {
  const { userIgnoreFilters } = obsidianSettings.parse(JSON.parse(text || '{}'));
  const filters = (userIgnoreFilters ?? []).filter(Boolean).map(obsidianFilter);
  return (name) =>
    filters.some((matches) => matches(name))
      ? { reason: "ignored by Obsidian's excluded files", code: 'ignore-file' }
      : undefined;
}

/** A file that cannot be understood ignores everything, since nobody knows what it protects. */
function ruleOfFile(
  folder: string,
  file: string,
  parse: (text: string) => IgnoreRule,
): IgnoreRule | undefined {
  if (!isPresent(join(folder, file))) return undefined;
  let rule: IgnoreRule | undefined;
  return (name) => {
    try {
      rule ??= parse(textOf(join(folder, file)));
      return rule(name);
    } catch (error) {
      throwIfHeld(error, join(folder, file));
      rule = () => ({
        reason: `ignored because ${file} cannot be read: repair or remove it`,
        code: 'ignored',
      });
      return rule(name);
    }
  };
}

const logseqRule: IgnoreRule = (name) =>
  /^(logseq\/(bak|version-files)|whiteboards)\//.test(name)
    ? { reason: "ignored as Logseq's backups or whiteboards", code: 'ignored' }
    : undefined;

/** Each list is one authority, in which the first rule that has an opinion decides. */
export interface FolderRules {
  readonly git: readonly IgnoreRule[];
  readonly editors: readonly IgnoreRule[];
}

export function rulesIn(folder: string, amendGitignore: (text: string) => string): FolderRules {
  return {
    git: [
      ruleOfFile(folder, '.ignore', (text) => ruleOfLines(text, 'ignored by .ignore')),
      ruleOfFile(folder, '.gitignore', (text) => ruleOfLines(amendGitignore(text), 'ignored by .gitignore')),
    ].filter((rule) => rule !== undefined),
    editors: [
      ruleOfFile(folder, obsidianFile, obsidianRule),
      isPresent(join(folder, 'logseq')) ? logseqRule : undefined,
    ].filter((rule) => rule !== undefined),
  };
}
