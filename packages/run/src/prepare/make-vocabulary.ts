import { type Dirent, readdirSync, statSync } from 'node:fs';
import { basename, join, normalize, sep } from 'node:path';
import { type FileSettings, MiB } from '@murmuration/base';
import type { FoundTexts } from '@murmuration/documents';
import { type GroupCost, type TokenizerSource, trainVocabulary } from '@murmuration/tokenizer';
import { RunError } from '../errors.ts';
import { SampledTexts } from './sampled-texts.ts';

/** The options of `makeVocabulary`. */
export interface VocabularyOptions extends FileSettings {
  /** The vocabulary size. */
  readonly vocabulary: number;
  /** One file or folder of text per language, or a single folder that contains them. */
  readonly texts: readonly string[];
  /** The column or field with the text, in tables and JSON. */
  readonly field?: string | undefined;
  /** Leaves out the mail that the owner received. */
  readonly sentMail?: boolean | undefined;
  /** The owner of the chat exports. */
  readonly speaker?: string | undefined;
}

/** A trained tokenizer and its token cost for each language. */
export interface MadeVocabulary {
  readonly tokenizer: TokenizerSource;
  /** The token cost of each language. */
  readonly costs: readonly GroupCost[];
  /** Such as patterns that match no file. */
  readonly warnings?: readonly string[];
}

/** Text of all languages in memory. */
const sampledBytesMax = 128 * MiB;

/** Folders of one folder are languages, if there are several; hidden ones are none. */
function languagesIn(folder: string): readonly string[] {
  const entries: readonly Dirent[] = readdirSync(folder, { withFileTypes: true });
  const folders = entries.filter((entry) => entry.isDirectory() && !entry.name.startsWith('.'));
  return folders.map(({ name }) => join(folder, name)).sort();
}

function groupsOf(texts: readonly string[], isRead: (folder: string) => boolean): readonly string[] {
  const [only, ...more] = texts;
  if (only === undefined || more.length > 0 || !statSync(only, { throwIfNoEntry: false })?.isDirectory())
    return texts;
  const languages = languagesIn(only).filter(isRead);
  return languages.length > 1 ? languages : texts;
}

/**
 * Trains a tokenizer that needs a similar number of tokens for the same content in each language. Throws
 * `VocabularyError`, `DocumentsError`, and `RunError` `bad-option` for a language without text.
 */
export async function makeVocabulary({
  vocabulary,
  texts,
  field,
  sentMail,
  speaker,
  ...patterns
}: VocabularyOptions): Promise<MadeVocabulary> {
  const { findTexts, pathOfFound, readFound } = await import('@murmuration/documents');
  const all = findTexts(texts, patterns);
  // The ignore files of a folder also apply to the languages in it.
  const filesOf = (path: string): FoundTexts =>
    texts.includes(path)
      ? findTexts([path], patterns)
      : {
          ...all,
          files: all.files.filter((file) => normalize(pathOfFound(file) + sep).startsWith(path + sep)),
        };
  const skipped = new Set(all.left.map(({ path }) => normalize(path)));
  const paths = groupsOf(texts, (path) => !skipped.has(path) || filesOf(path).files.length > 0);
  const text = { field, sentMail, speaker };
  const groups: { name: string; texts: readonly Uint8Array[] }[] = [];
  for (const path of paths) {
    const sample = new SampledTexts(sampledBytesMax / paths.length);
    const { documents } = await readFound(filesOf(path), sample, { ...text, learnsAll: true });
    if (documents === 0)
      throw new RunError(
        `texts: no text found in ${path}. Each language needs text to train the tokenizer on.`,
        { code: 'bad-option', option: 'texts' },
      );
    groups.push({ name: basename(path), texts: sample.texts });
  }
  const { costs, ...tokenizer } = trainVocabulary({ vocabulary, groups });
  return { tokenizer, costs, ...(all.warnings.length > 0 && { warnings: all.warnings }) };
}
