import { readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Checkpoint } from '../../checkpoint.ts';
import { cardBytesMax } from '../../defaults.ts';
import { originOf } from '../../origin-of.ts';

function readText(path: string): string {
  const isSmall = (statSync(path, { throwIfNoEntry: false })?.size ?? Infinity) <= cardBytesMax;
  return isSmall ? readFileSync(path, 'utf8') : '';
}

/** A value of YAML in one line, without its quotes and comment. */
const plain = (text: string): string =>
  text
    .replace(/^(["'])(.*)\1$/, '$2')
    .replace(/\s+#.*$/, '')
    .trim();

/** The texts of a key at the beginning of a model's card: one, or a list in either way of writing it. */
function textsOf(head: string, key: string): readonly string[] {
  const [, inLine = '', below = ''] =
    new RegExp(`^${key}:[ \\t]*(.*)\\n((?:[ \\t]*- .*\\n)*)`, 'm').exec(head) ?? [];
  const list = /^\[(.*)\]$/.exec(inLine)?.[1];
  const texts =
    list === undefined
      ? [inLine, ...below.split('\n').map((line) => line.replace(/^\s*-\s/, ''))]
      : list.split(',');
  return texts.map((text) => plain(text.trim())).filter((text) => text !== '');
}

/** The first lines of licences that people use, by what Hugging Face calls them. */
const licenses: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^\s*Apache License\s+Version 2\.0/, 'apache-2.0'],
  [/^\s*(The )?MIT License/i, 'mit'],
];

/** Hugging Face's own folder for downloads has the model's name in its path. */
export const downloadPattern: RegExp = /[\\/]models--([\w.-]+?)--([\w.-]+)[\\/]snapshots[\\/]/;

function repositoryOf(folder: string, card: string): string | undefined {
  const path = realpathSync(folder);
  const [, owner, name] = downloadPattern.exec(join(path, '/')) ?? [];
  if (owner !== undefined && name !== undefined) return `${owner}/${name}`;
  const escaped = basename(path).replace(/[^\w-]/g, '\\$&');
  return new RegExp(`(?<![\\w./-])[\\w.-]+/${escaped}(?![\\w./-]*\\w)`).exec(card)?.[0];
}

/** What a model's card and licence say of it. */
export function readOrigin(folder: string): Pick<Checkpoint, 'origin'> {
  const card = readText(join(folder, 'README.md')).replaceAll('\r\n', '\n');
  const head = /^---\n(.*?\n)---\n/s.exec(card)?.[1] ?? '';
  const first = (key: string): string | undefined => textsOf(head, key)[0];
  const notice = readText(join(folder, 'LICENSE'));
  return originOf({
    name: /^# +(.+)$/m.exec(card.slice(head.length))?.[1]?.trim(),
    repository: repositoryOf(folder, card),
    license: first('license') ?? licenses.find(([pattern]) => pattern.test(notice))?.[1],
    licenseName: first('license_name'),
    licenseLink: first('license_link'),
    languages: textsOf(head, 'language'),
  });
}
