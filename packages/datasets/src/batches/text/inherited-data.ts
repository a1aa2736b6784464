/** Data that a peer used before an upgrade are read as they were then, where today's rules would leave them out. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { findFiles, pathOfFound } from '@murmuration/documents';
import { writeWholeFile } from '@murmuration/system';
import { filesRead } from '../../corpus/files-read.ts';
import { fittingLength, planSamples } from '../../sampling/sample-plan.ts';
import type { TokenStream } from '../../sampling/token-stream.ts';

/** Whether a file was trained on, by its name, since data may move. A restored backup has no list: then all were. */
export function trainedFilesIn(texts: string): (path: string) => boolean {
  const names = new Set(filesRead(texts)?.map(({ path }) => basename(path)));
  return (path) => names.size === 0 || names.has(basename(path));
}

const keptName = 'kept-files.json';

const isUpgraded = (texts: string): boolean => filesRead(texts)?.some(({ isKept }) => isKept) ?? false;

/**
 * Whether a file was among the data before translations, spreadsheets and subtitles were read as such. Skipped files count,
 * too: an owner may rely on that. Until `noteKeptFiles`, all count.
 */
export function keptFilesIn(texts: string): (path: string) => boolean {
  const note = join(texts, keptName);
  if (!existsSync(note)) {
    const keepsAll = isUpgraded(texts);
    return () => keepsAll;
  }
  const names = new Set<string>(JSON.parse(readFileSync(note, 'utf8')));
  return (path) => names.has(basename(path));
}

/** Before the data are read for training. Only the first time after the upgrade counts. */
export function noteKeptFiles(texts: string, paths: readonly string[]): void {
  const note = join(texts, keptName);
  if (existsSync(note) || !isUpgraded(texts)) return;
  const present = paths.flatMap((path) => {
    try {
      return findFiles([path]).files.map(pathOfFound);
    } catch {
      return []; // The reader reports why.
    }
  });
  const all = [...present, ...(filesRead(texts) ?? []).map(({ path }) => path)];
  writeWholeFile(note, JSON.stringify([...new Set(all.map((path) => basename(path)))]), {
    temporary: `${note}.partial`,
  });
}

/**
 * Makes running text of the conversations that would be skipped, if those are most. With privacy units their share does
 * not count, since no unit may decide about another. Returns the same stream where nothing changes.
 */
export function withLongInWindows(
  stream: TokenStream,
  options: {
    readonly context: number;
    readonly ignored: number | undefined;
    readonly unit?: string | undefined;
  },
): TokenStream {
  const { skipped, count } = planSamples(stream, options).conversations;
  if (skipped <= (options.unit === undefined ? count / 2 : 0)) return stream;
  const spans = [...(stream.spans?.() ?? [])].filter(
    (span) => span.kind === 'passage' || fittingLength(stream, span, options.context) > 0,
  );
  return { ...stream, spans: () => spans };
}
