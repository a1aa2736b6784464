import { basename, isAbsolute } from 'node:path';
import { adviceIn } from '@murmuration/base';
import {
  DocumentsError,
  findTexts,
  guessWarnings,
  isMail,
  isPresent,
  isWithin,
  type LeftFile,
  noText,
  type ReasonCode,
  surveyFiles,
  type TextSurvey,
} from '@murmuration/documents';
import { listPassages } from '../prepare/list-passages.ts';
import { checkedBytesMax, listedFilesMax, sampled } from './defaults.ts';
import { type Questions, questionsOf } from './questions.ts';

export interface ReviewedFile {
  readonly path: string;
  /** Of its text; absent if it is skipped, or was not opened. */
  readonly bytes?: number;
  /** Why it is skipped, or with `bytes`, some of its rows. */
  readonly reason?: string;
  readonly code?: ReasonCode;
  /** Of a chat export: whose replies are learned. */
  readonly speaker?: string;
  /** The file that is read in its place. */
  readonly copyOf?: string;
}

interface Passage {
  readonly path: string;
  readonly text: string;
  /** Of a clip: a data URL. */
  readonly audio?: string;
}

export interface FilesReview extends TextSurvey {
  /** Sorted by path. */
  readonly files: readonly ReviewedFile[];
  readonly textBytes: number;
  readonly documents: number;
  /** Present for recordings. `documents` then counts their clips, and `files` has only the skipped ones. */
  readonly audioSeconds?: number;
  /** Unticked paths that no longer exist. Under a new name, such a file is read. */
  readonly moved: readonly string[];
  /** After the filters. */
  readonly passages: readonly Passage[];
}

const spread = <Item>(items: readonly Item[], count: number): readonly Item[] =>
  items.length <= count
    ? items
    : Array.from(
        { length: count },
        (_, at) => items[Math.floor(((at + 0.5) * items.length) / count)] as Item,
      );

type Settings = Parameters<typeof listPassages>[1];

type Read = Awaited<ReturnType<typeof surveyFiles>>['read'];

/** Some of the files that each answer applies to, and then some of the others. */
function sampledFiles(files: Read, { field, answerField, speaker, sentMail }: Settings): Read {
  const {
    table = [],
    chat = [],
    mail = [],
    other = [],
  } = Object.groupBy(files, (file) => {
    if (file.speakers) return speaker ? 'chat' : 'other';
    if (file.fitsLanguages || (file.columns && (field ?? answerField))) return 'table';
    return sentMail !== false && file.format === 'mail' ? 'mail' : 'other';
  });
  return [table, chat, mail, other].flatMap((some) => spread(some, sampled.passages));
}

async function passagesOf(files: Read, settings: Settings): Promise<readonly Passage[]> {
  const chosen: Passage[] = [];
  for (const { path, beginning, alignedWith = [{ path }] } of files) {
    const { passages } = await listPassages(
      alignedWith.map((file) => file.path),
      settings,
    );
    const texts = spread(passages, Math.ceil(sampled.passages / files.length)).map((passage) =>
      'turns' in passage ? passage.turns.map(({ content }) => content).join(' → ') : passage.text,
    );
    for (const text of texts.length > 0 ? texts : [beginning])
      chosen.push({
        path,
        text: text.length > sampled.characters ? `${text.slice(0, sampled.characters)}…` : text,
      });
  }
  return chosen;
}

const withoutOptions = ({ pattern: _, ...file }: LeftFile): LeftFile => ({
  ...file,
  reason:
    file.code === 'excluded' ? 'excluded by your choice' : adviceIn(file.reason).problem.replace(/\.$/, ''),
});

/** Reads the files as a peer would. Throws `DocumentsError`. */
export async function reviewFiles(
  paths: readonly string[],
  settings: Settings,
  onShare: (share: number) => void,
  onQuestions?: (questions: Questions) => void,
): Promise<FilesReview> {
  const found = findTexts(paths, settings);
  if (found.files.length + found.left.length > listedFilesMax)
    throw new DocumentsError(
      `Too many files to review: the limit is ${listedFilesMax}. Choose fewer folders.`,
      { code: 'too-much-text' },
    );
  const {
    read,
    unchecked,
    left,
    guesses,
    bytes,
    documents,
    findings = [],
    findingCounts,
    warnings = [],
  } = await surveyFiles(
    found,
    {
      ...settings,
      onProgress: ({ doneBytes, totalBytes }) => onShare(doneBytes / (totalBytes || 1)),
    },
    checkedBytesMax,
  );
  onQuestions?.(questionsOf({ read, left }, unchecked.some(isMail)));
  if (read.length + unchecked.length === 0) throw noText(paths, left.map(withoutOptions));
  const files = new Map<string, ReviewedFile>(unchecked.map((path) => [path, { path }]));
  for (const { path, bytes, speakers } of read)
    files.set(path, { path, bytes, ...(speakers && { speaker: speakers.learned }) });
  for (const { path, reason, code, copyOf } of left)
    files.set(path, { ...files.get(path), path, reason, ...(code && { code }), ...(copyOf && { copyOf }) });
  const excluded = new Set(left.filter(({ code }) => code === 'excluded').map(({ path }) => basename(path)));
  const hasFollowed = (path: string): boolean =>
    excluded.has(basename(path)) && !paths.some((root) => isWithin(path, root));
  return {
    files: [...files.values()].sort((one, other) => (one.path < other.path ? -1 : 1)),
    textBytes: bytes + (unchecked.length > 0 ? Math.max(0, found.bytes - checkedBytesMax) : 0),
    documents,
    moved: (settings.exclude ?? []).filter(
      (path) => isAbsolute(path) && !files.has(path) && !isPresent(path) && !hasFollowed(path),
    ),
    passages: await passagesOf(
      sampledFiles(
        read.filter(({ path }) => isPresent(path)),
        settings,
      ),
      settings,
    ),
    findings,
    ...(findingCounts && { findingCounts }),
    uncheckedFiles: unchecked.length,
    warnings: [...warnings, ...guessWarnings(guesses)],
  };
}
