/** Data that a peer used before an upgrade are read as they were then, where today's rules would leave them out. */
import { basename } from 'node:path';
import { filesRead } from '../../corpus/files-read.ts';
import { fittingLength, planSamples } from '../../sampling/sample-plan.ts';
import type { TokenStream } from '../../sampling/token-stream.ts';

/** Whether a file was trained on, by its name, since data may move. A restored backup has no list: then all were. */
export function trainedFilesIn(texts: string): (path: string) => boolean {
  const names = new Set(filesRead(texts)?.map(({ path }) => basename(path)));
  return (path) => names.size === 0 || names.has(basename(path));
}

/** Whether a file was trained on before translations and subtitles were read as such. The token caches remember it. */
export function keptFilesIn(texts: string): (path: string) => boolean {
  const names = new Set(filesRead(texts)?.flatMap(({ path, isKept }) => (isKept ? basename(path) : [])));
  return (path) => names.has(basename(path));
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
