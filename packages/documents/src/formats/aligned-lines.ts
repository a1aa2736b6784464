/**
 * A file of a parallel corpus, whose lines translate those of its partners. Each file gives the examples that translate
 * from its own language, so that all of them are cached and reported like any other file.
 */
import { sampledRecords } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import type { SourceFile } from '../source/source-file.ts';
import { examplesOf, withoutPlaceholders } from '../translations/examples.ts';
import type { AlignedFile, Format } from './format.ts';
import { TextBatch } from './texts.ts';
import { askLanguages } from './translated-records.ts';
import { linesIn } from './whole-lines.ts';

async function* linesOf({ name, text }: SourceFile): AsyncGenerator<string> {
  if (!text) throw new LeftOut(`${name}, which is named like its translation, is no text`);
  for await (const lines of linesIn(text.chunks())) yield* lines;
}

/** Empty lines at the end of a file need no partner. */
async function expectEqualLines(files: readonly AlignedFile[]): Promise<void> {
  const counts: { readonly name: string; all: number; filled: number }[] = [];
  for (const { source } of files) {
    const count = { name: source.name, all: 0, filled: 0 };
    for await (const line of linesOf(source)) {
      count.all++;
      if (line.trim()) count.filled = count.all;
    }
    counts.push(count);
  }
  const needed = Math.max(...counts.map(({ filled }) => filled));
  if (counts.some(({ all }) => all < needed))
    throw new LeftOut(
      `aligned files with different numbers of lines: ${counts.map(({ name, filled }) => `${name} has ${filled}`).join(', ')}. ` +
        'Make each line translate the same line of the others, or add .txt to their names to read them as plain text',
    );
}

export const alignedLines: Format = {
  name: 'aligned text',
  matches: (_, options) => options.aligned !== undefined,
  async *read(file, { aligned, rows }) {
    const { files = [], isNamed = false } = aligned ?? {};
    rows.fitsLanguages = isNamed;
    await expectEqualLines(files);
    const isKnown = files.every(({ language }) => language);
    const readers = files.map(({ source }) => linesOf(source));
    const own = files.findIndex(({ source }) => source.name === file.name);
    const sample: Record<string, string>[] = [];
    const batch = new TextBatch();
    rows.sample = sample;
    for (let number = 1; isKnown || number <= sampledRecords; number++) {
      const lines = await Promise.all(readers.map((reader) => reader.next()));
      if (lines.every(({ done }) => done)) break;
      const sentences = files.map(({ language = '' }, at) => ({
        language,
        text: String(lines[at]?.value ?? '').trim(),
      }));
      if (number <= sampledRecords)
        sample.push(Object.fromEntries(files.map(({ suffix }, at) => [suffix, sentences[at]?.text ?? ''])));
      if (!isKnown || !sentences[own]?.text) continue;
      const examples = examplesOf(withoutPlaceholders(sentences)).filter(
        ({ from }) => from === sentences[own],
      );
      rows.good();
      if (examples.length === 0) rows.drop('lines without a translation');
      for (const example of examples) batch.add(example.text, { ...example, number });
      if (batch.isFull) yield batch.take();
    }
    if (!isKnown) throw askLanguages(new Map(files.map(({ suffix, language }) => [suffix, language])));
    for (const { language = '' } of files) rows.languages.add(language);
    if (!batch.isEmpty) yield batch.take();
  },
};
