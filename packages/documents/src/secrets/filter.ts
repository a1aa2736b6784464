/**
 * Keeps credentials and Markdown's hidden text out of every format's texts. The scanner searches bytes for cues, lets
 * each cue's detector read that line, and widens what it finds to a sentence. Three filters cut those out of running
 * text, blocks and records, and note them in the file's `Findings`.
 */

import { Withheld } from '../content/findings.ts';
import { probeBytes } from '../defaults.ts';
import type { FormatOptions } from '../formats/format.ts';
import type { Texts } from '../formats/texts.ts';
import type { SourceFile } from '../source/source-file.ts';
import { BlockFilter } from './block-filter.ts';
import { isMarkdownName } from './markdown.ts';
import { isCredentialList, privateKindOf } from './private-files.ts';
import { filterRecords } from './record-filter.ts';
import { loadScan } from './scanner.ts';
import { StreamFilter } from './stream-filter.ts';

/** Throws `Withheld` for a file that is private or discarded as a whole. */
export async function* withoutSecrets(
  all: AsyncIterable<Texts> | Iterable<Texts>,
  { findings, units }: FormatOptions,
  file?: SourceFile,
  discardedKind?: string,
): AsyncGenerator<Texts> {
  function withhold(kind: string | undefined): void {
    if (kind && findings.leavesOut(kind, 'whole file')) throw new Withheld(kind, findings);
  }
  withhold(discardedKind ?? (file && privateKindOf(file)));
  const name = file?.name ?? '';
  const filtering = { scan: await loadScan(), findings, hasUnits: units !== undefined };
  const [stream, structured] = [
    new StreamFilter(filtering, isMarkdownName(name) || file?.extension === '.ipynb'),
    new BlockFilter(filtering),
  ];
  let count = 0;
  for await (const texts of all) {
    const { bytes, ends, blocks } = texts;
    const decidesForFile = count === 0 && !(ends && units);
    if (decidesForFile && isCredentialList(name, () => bytes.toString('utf8', 0, probeBytes)))
      withhold('list of credentials');
    if (ends || blocks) yield* stream.flush();
    if (blocks) yield* structured.filter(texts, blocks);
    else yield* ends ? filterRecords(texts, count, filtering) : stream.take(texts);
    count += ends?.length ?? 1;
  }
  yield* stream.flush();
}
