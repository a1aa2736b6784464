/**
 * The demo's text: the translated documentation of the npm package @intlayer/docs, cleaned to prose, one folder
 * per language. A folder appears only when it is complete, and is made once.
 */
import { existsSync, renameSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { removeTree, whenFree } from '@murmuration/system';
import { CliError } from '@murmuration/system/command';
import { cleanMarkdown, isMostlyAscii, usesLatinScript } from './prose.ts';
import { type FetchOptions, publishedFiles } from './published-files.ts';

/** The source of the demo's text. Apache-2.0; its pages exist in some twenty languages. */
export const textPackage = {
  name: '@intlayer/docs',
  version: '8.9.6',
  integrity:
    'sha512-17efCIfYVTiJ9+e1h5HNks2106t3K7MXzt0uqcxGfbBTWu/Te7Y0acmQ0Woxe+DB8UtqMndGovJvTT/kuiuD0A==',
} as const;

/** What a language's folder holds. */
export interface LanguageText {
  /** As in the source package: `fr`, `en-GB`, … */
  readonly language: string;
  readonly folder: string;
  readonly bytes: number;
  readonly lines: number;
}

const kinds = ['docs', 'blog', 'frequent_questions', 'legal'] as const;
/** Changes with every change of the cleaning, so that text cleaned otherwise is made again. */
const recipe = 1;
const english = 'en';

interface Stamp {
  readonly made: string;
  readonly languages: Readonly<Record<string, { readonly bytes: number; readonly lines: number }>>;
}

/** Markdown pages by their paths inside the source package. */
type Pages = ReadonlyMap<string, Buffer>;

/** The cleaned lines of one kind of page, page after page by name, as far as `keep` wants them. */
function readKind(pages: Pages, kind: string, language: string, keep: (line: string) => boolean): string[] {
  const folder = `package/${kind}/${language}/`;
  return [...pages.keys()]
    .filter((path) => path.startsWith(folder) && path.endsWith('.md'))
    .sort()
    .flatMap((path) => cleanMarkdown((pages.get(path) as Buffer).toString('utf8')).filter(keep));
}

const readEnglish = (pages: Pages): ReadonlySet<string> =>
  new Set(kinds.flatMap((kind) => readKind(pages, kind, english, () => true)));

const languagesOf = (pages: Pages): string[] =>
  [...new Set(pages.keys().flatMap((path) => /^package\/blog\/([^/]+)\//.exec(path)?.slice(1) ?? []))].sort();

/** Writes one language's text beside its final place, then renames it there. */
async function writeLanguage(
  pages: Pages,
  language: string,
  englishLines: ReadonlySet<string>,
  folder: string,
): Promise<LanguageText> {
  const seen = new Set<string>();
  const latin = usesLatinScript(language);
  const keep = (line: string): boolean => {
    if (seen.has(line) || (language !== english && englishLines.has(line)) || (!latin && isMostlyAscii(line)))
      return false;
    seen.add(line);
    return true;
  };
  const unfinished = `${folder}.unfinished`;
  removeTree(unfinished);
  await mkdir(unfinished, { recursive: true });
  let bytes = 0;
  for (const kind of kinds) {
    const lines = readKind(pages, kind, language, keep);
    if (lines.length === 0) continue;
    const text = Buffer.from(`${lines.join('\n')}\n`);
    await writeFile(join(unfinished, `${kind}.txt`), text);
    bytes += text.length;
  }
  removeTree(folder);
  await whenFree(() => renameSync(unfinished, folder));
  return { language, folder, bytes, lines: seen.size };
}

async function readStamp(path: string, made: string): Promise<Stamp> {
  const stamp: Partial<Stamp> | undefined = await readFile(path, 'utf8')
    .then(JSON.parse)
    .catch(() => undefined);
  return { made, languages: (stamp?.made === made && stamp.languages) || {} };
}

async function writeStamp(path: string, stamp: Stamp): Promise<void> {
  await writeFile(`${path}.unfinished`, `${JSON.stringify(stamp, undefined, 2)}\n`);
  await whenFree(() => renameSync(`${path}.unfinished`, path));
}

/**
 * Writes `directory/<language>/*.txt` for each language that is not there yet; returns all of them in the order asked.
 * Lines are unique within a language; none also stands in the English text. Throws `CliError` `bad-option` for a
 * language that the source has not got, `not-fetched` when the source cannot be had.
 */
export async function prepareCorpus(
  directory: string,
  languages: readonly string[],
  fetching: FetchOptions = {},
): Promise<LanguageText[]> {
  const stampPath = join(directory, 'corpus.json');
  let stamp = await readStamp(stampPath, `${textPackage.name}@${textPackage.version} recipe ${recipe}`);
  let pages: Pages | undefined;
  let englishLines: ReadonlySet<string> | undefined;
  const texts: LanguageText[] = [];
  for (const language of languages) {
    const folder = join(directory, language);
    const done = stamp.languages[language];
    if (done && existsSync(folder)) {
      texts.push({ language, folder, ...done });
      continue;
    }
    pages ??= await fetchPages(languages, fetching);
    englishLines ??= readEnglish(pages);
    await mkdir(directory, { recursive: true });
    const text = await writeLanguage(pages, language, englishLines, folder);
    texts.push(text);
    const { bytes, lines } = text;
    stamp = { ...stamp, languages: { ...stamp.languages, [language]: { bytes, lines } } };
    await writeStamp(stampPath, stamp);
  }
  return texts;
}

async function fetchPages(languages: readonly string[], fetching: FetchOptions): Promise<Pages> {
  const pages = await publishedFiles(textPackage, fetching);
  const known = languagesOf(pages);
  const unknown = languages.find((language) => !known.includes(language));
  if (unknown !== undefined)
    throw new CliError(`The demo has no text in the language ${unknown}. Choose from ${known.join(', ')}.`, {
      code: 'bad-option',
      language: unknown,
    });
  return pages;
}
