/** Finds the files of parallel corpora, such as `corpus.en` and `corpus.de`, by their names. */
import { basename, dirname, join } from 'node:path';
import type { TextSettings } from '@murmuration/base';
import { wordsOf } from '../conversations/fields.ts';
import { type LanguageColumns, namedColumns } from './language-columns.ts';
import { languageOfCode } from './language-names.ts';

export interface Alignment {
  /** By their suffixes. */
  readonly paths: ReadonlyMap<string, string>;
  readonly columns: LanguageColumns;
  readonly isNamed: boolean;
}

/** What lies beside a corpus. */
const fileTypes = new Set(
  wordsOf(
    'sh ts in md py js txt ids idx bin xml csv tsv pdf zip tar log doc odt rtf htm tmx srt vtt eml png jpg wav tok bpe',
  ),
);
/** These are translated freely. */
const aboutData = /^(readme|licen[cs]e|copying|install|news|changelog)$/i;

function columnsOf(suffixes: readonly string[]): LanguageColumns {
  const all = suffixes.filter((suffix) => !fileTypes.has(suffix.toLowerCase()));
  const known = all.filter(languageOfCode);
  const roles = all.filter((suffix) => /^(src|tgt|trg|source|target)$/.test(suffix));
  if (!known.some((suffix) => languageOfCode(suffix)?.isSure))
    return new Map(roles.map((suffix) => [suffix, undefined]));
  const codes = all.filter((suffix) => known.includes(suffix) || /^[a-z]{3}(_[A-Z][a-z]{3})?$/.test(suffix));
  return new Map(codes.map((suffix) => [suffix, languageOfCode(suffix)?.name]));
}

/** By path. Only the given files count, so an excluded one is never read as another's translation. */
export function alignmentsOf(
  paths: readonly string[],
  languages: TextSettings['languages'],
): ReadonlyMap<string, Alignment> {
  const filesLike = (pattern: RegExp, mustBeNamed: boolean) =>
    paths.flatMap((path) => {
      const [, stem = '', suffix] = pattern.exec(basename(path).replace(/\.(gz|zst)$/i, '')) ?? [];
      const group = `${mustBeNamed} ${join(dirname(path), stem)}`;
      return suffix && !aboutData.test(stem) ? { path, group, suffix, mustBeNamed } : [];
    });
  // `letter.en.txt` and `english.txt` may be translated freely.
  const files = [
    ...filesLike(/^(.+)\.([\w-]+)$/, false),
    ...(languages ? filesLike(/^(?:(.+)\.)?([\w-]+)\.txt$/i, true) : []),
  ];
  const alignments = new Map<string, Alignment>();
  for (const alike of Map.groupBy(files, ({ group }) => group).values()) {
    if (alike.length < 2) continue;
    const suffixes = alike.map(({ suffix }) => suffix);
    const named = namedColumns(suffixes, languages);
    const columns = named ?? columnsOf(alike[0]?.mustBeNamed ? [] : suffixes);
    if (columns.size < 2) continue;
    const members = alike.filter(({ suffix }) => columns.has(suffix));
    const paths = new Map(members.map(({ suffix, path }) => [suffix, path]));
    for (const { path } of members) alignments.set(path, { paths, columns, isNamed: named !== undefined });
  }
  return alignments;
}
