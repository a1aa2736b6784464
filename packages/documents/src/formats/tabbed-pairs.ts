/** Sentence pairs without a header, separated by tabs. Tatoeba quotes nothing, so a quotation mark is a part of the text. */
import { DomUtils, parseDocument } from 'htmlparser2';
import { headerRowMax } from '../defaults.ts';
import type { TextContent } from '../source/source-file.ts';
import { mayHaveTranslations, namedColumns } from '../translations/language-columns.ts';
import { languagesInName, tatoebaPlaces } from '../translations/tatoeba.ts';
import { type Format, type FormatOptions, learnedFields, textFormat } from './format.ts';
import { type FileRecord, textsOfRecords } from './records.ts';
import { linesIn } from './whole-lines.ts';

/** A spreadsheet that saves the file again encloses cells with quotation marks, and doubles those within. */
function cellsOf(line: string): readonly string[] {
  const cells = line.trimEnd().split('\t');
  const quotesAll = /^"\d+"\t|\t"CC[- ]BY/.test(line);
  return cells.map((cell) =>
    /^".*"$/.test(cell) && (quotesAll || cell.includes('""'))
      ? cell.slice(1, -1).replaceAll('""', '"')
      : cell,
  );
}

const ankiHeader = /^#(separator|html|tags|columns|deck|notetype|\w+ column):/;

/** Anki's export begins with its settings. Its cells may be empty, or have HTML and sounds. */
function splitterOf({ beginning }: TextContent): typeof cellsOf {
  if (!ankiHeader.test(beginning)) return cellsOf;
  const plain = /^#html:true/m.test(beginning)
    ? (cell: string) => DomUtils.textContent(parseDocument(cell.replace(/<(br|div)\b/g, ' $&')))
    : String;
  return (line) =>
    ankiHeader.test(line)
      ? []
      : line.split('\t').map((cell) =>
          plain(
            cellsOf(cell)
              .join()
              .replace(/\[sound:[^\]]*\]/g, ''),
          ),
        );
}

const placesOf = (cells: readonly string[]): readonly string[] => cells.map((_, at) => `column ${at + 1}`);

const firstRows = (text: TextContent): readonly (readonly string[])[] =>
  text.beginning
    .split('\n', headerRowMax)
    .filter((line) => line.trim())
    .map(splitterOf(text))
    .filter(({ length }) => length > 0);

/** A title may stand above Tatoeba's rows. */
const usualRow = (rows: readonly (readonly string[])[]): readonly string[] =>
  rows.find(tatoebaPlaces) ?? rows[0] ?? [];

async function* recordsIn(text: TextContent, { rows }: FormatOptions): AsyncGenerator<Iterable<FileRecord>> {
  const names = placesOf(usualRow(firstRows(text)));
  const split = splitterOf(text);
  let number = 0;
  function* recordsOf(lines: readonly string[]): Generator<FileRecord> {
    for (const line of lines) {
      number++;
      const cells = split(line);
      if (cells.length > names.length)
        rows.bad(`line ${number} has ${cells.length} cells, not ${names.length}`);
      else if (line.trim() && cells.length > 0) {
        rows.good();
        yield Object.fromEntries(names.map((name, at) => [name, cells[at] ?? '']));
      }
    }
  }
  for await (const lines of linesIn(text.chunks())) yield recordsOf(lines);
}

export const tabbedPairs: Format = textFormat({
  name: 'sentence pairs',
  matches({ text, name, extension }, options) {
    if (options.isAsReleased || learnedFields(options).length > 0) return false;
    const rows = firstRows(text);
    const first = usualRow(rows);
    if (first.length < 2 || 2 * rows.filter((row) => row.length === first.length).length <= rows.length)
      return false;
    // Other tables may quote their cells, and have a header.
    const isBare = /^(\.txt)?$/.test(extension) && !mayHaveTranslations(first);
    const isTatoeba = tatoebaPlaces(first) !== undefined;
    if ((isBare || isTatoeba) && namedColumns(placesOf(first), options.languages)) return true;
    const isPair = isBare && first.length === 2 && languagesInName(name) !== undefined;
    return isTatoeba || isPair;
  },
  read({ text }, options) {
    return textsOfRecords(recordsIn(text, options), options);
  },
});
