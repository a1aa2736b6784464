/** Model-made sentence pairs, in the files that people have them in. */
import { parquetWriteBuffer } from 'hyparquet-writer';
import { jsonLinesOf, zipOf } from '../setting.ts';

export type Pair = readonly [english: string, german: string];

export const pairsOf = (count: number): readonly Pair[] =>
  Array.from({ length: count }, (_, at) => [`We meet at gate ${at}.`, `Wir treffen uns an Tür ${at}.`]);

export const pairs: readonly Pair[] = [
  ...pairsOf(5),
  ['"Run!"', '"Lauf!"'],
  ['Salt & pepper, please.', 'Salz & Pfeffer, bitte.'],
];

export const exampleOf = (from: string, to: string, text: string, translation: string): string =>
  `user: Translate from ${from} to ${to}:\n${text}\n\nassistant: ${translation}\n`;

export const bothWays = (some: readonly Pair[], other = 'German'): string[] =>
  some.flatMap(([en, de]) => [exampleOf('English', other, en, de), exampleOf(other, 'English', de, en)]);

type Rows = readonly (readonly string[])[];

export const csvOf = (rows: Rows, delimiter = ','): string =>
  rows.map((row) => `${row.map((cell) => `"${cell.replaceAll('"', '""')}"`).join(delimiter)}\n`).join('');

const escaped = (text: string): string => text.replaceAll('&', '&amp;');

export const sheetOf = (rows: Rows, { hiddenRow = -1, columns = '' } = {}): string =>
  `<worksheet><cols>${columns}</cols><sheetData>${rows
    .map(
      (row, at) =>
        `<row hidden="${at === hiddenRow}">${row.map((cell) => `<c t="inlineStr"><is><t>${escaped(cell)}</t></is></c>`).join('')}</row>`,
    )
    .join('')}</sheetData></worksheet>`;

export const workbookOf = (...sheets: readonly string[]): Uint8Array =>
  zipOf({
    '[Content_Types].xml':
      '<Types><Override ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"/></Types>',
    'xl/workbook.xml': `<workbook><sheets>${sheets.map((_, at) => `<sheet name="S${at}" r:id="r${at}"/>`).join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${sheets.map((_, at) => `<Relationship Id="r${at}" Target="s${at}.xml"/>`).join('')}</Relationships>`,
    ...Object.fromEntries(sheets.map((sheet, at) => [`xl/s${at}.xml`, sheet])),
  });

export const tmxOf = (some: readonly Pair[], other = 'de-DE'): string =>
  `<?xml version="1.0"?>\n<!DOCTYPE tmx SYSTEM "tmx14.dtd">\n<tmx version="1.4"><header srclang="en"/><body>\n${some
    .map(
      ([en, de]) =>
        `<tu><note>Checked by the office.</note><tuv xml:lang="EN-US"><seg><bpt i="1">&lt;b></bpt>${escaped(en)}<ept i="1">&lt;/b></ept></seg></tuv><tuv lang="${other}"><seg><hi>${escaped(de)}</hi></seg></tuv></tu>\n`,
    )
    .join('')}</body></tmx>\n`;

export const licensed = (some: readonly Pair[]): string =>
  some
    .map((pair, at) => `${pair.join('\t')}\tCC-BY 2.0 (France) Attribution: tatoeba.org #${at} (one)\n`)
    .join('');

export const alignedOf = (some: readonly Pair[], one = 'en', other = 'de'): Record<string, string> => ({
  [`corpus.${one}`]: some.map(([en]) => `${en}\n`).join(''),
  [`corpus.${other}`]: some.map(([, de]) => de).join('\n'),
});

/** Each entry is a folder with the same pairs. */
export function foldersOf(some: readonly Pair[]): readonly Record<string, string | Uint8Array>[] {
  const nested = some.map(([en, de], id) => ({ id, translation: { de, en } }));
  const text = (name: string) =>
    ({ name, type: 'BYTE_ARRAY', converted_type: 'UTF8', repetition_type: 'REQUIRED' }) as const;
  const flat = ['eng_Latn', 'deu_Latn'].map((name, at) => ({
    name,
    data: some.map((pair) => pair[at]),
    type: 'STRING' as const,
  }));
  const inStruct = parquetWriteBuffer({
    columnData: [{ name: 'translation', data: nested.map(({ translation }) => translation) }],
    schema: [
      { name: 'root', num_children: 1 },
      { name: 'translation', num_children: 2, repetition_type: 'REQUIRED' },
      text('de'),
      text('en'),
    ],
  });
  return [
    { 'a.csv': csvOf([['en', 'de'], ...some]) },
    { 'a.csv': csvOf([['Deutsch', 'english'], ...some.map((pair) => pair.toReversed())], ';') },
    { 'a.txt': csvOf([['Englisch', 'Deutsch'], ...some], '\t') },
    {
      'a.tsv': csvOf(
        [
          ['id', 'no', 'is', 'text_eng', 'deu'],
          ...some.map((pair, at) => [`s${at}`, `${at}`, 'true', ...pair]),
        ],
        '\t',
      ),
    },
    { 'a.json': JSON.stringify(some.map(([en, de]) => ({ en, de }))) },
    { 'a.jsonl': jsonLinesOf(nested) },
    { 'a.parquet': new Uint8Array(parquetWriteBuffer({ columnData: flat })) },
    { 'a.parquet': new Uint8Array(inStruct) },
    { 'a.xlsx': workbookOf(sheetOf([['Our sentences'], [], ['English', 'German'], ...some])) },
    { 'a.tmx': tmxOf(some) },
    { 'deu.txt': licensed(some) },
    {
      'deu-eng.txt': csvOf(
        licensed(some)
          .trim()
          .split('\n')
          .map((line) => line.split('\t')),
        ';',
      ),
    },
    {
      'Sentence pairs in English-German - 2026-01-01.tsv': some
        .map(([en, de], at) => `${at}\t${en}\t9${at}\t${de}\n`)
        .join(''),
    },
    alignedOf(some),
  ];
}
