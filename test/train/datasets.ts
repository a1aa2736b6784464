/** Data that a tiny model learns in a few steps, and the same data as another program would save them. */
import { gzipSync } from 'node:zlib';
import { createRandom } from '@murmuration/base';
import { parquetWriteBuffer } from 'hyparquet-writer';
import sharp from 'sharp';

/** Contents by path: `train` is trained on, `test` is not, and each folder in `again` holds the records of `train`. */
export type Files = Record<string, string | Uint8Array>;
type Row = Record<string, string>;

/** Occurs in one record only; in a table in five, the fewest that an inferred schema would publish. */
export const secret = 'Kuru';

const range = (length: number) => Array.from({ length }, (_, index) => index);
const jsonl = (records: readonly object[]) => records.map((record) => `${JSON.stringify(record)}\n`).join('');
const csv = (rows: readonly Row[], names = Object.keys(rows[0]), delimiter = ',') =>
  [names, ...rows.map((row) => names.map((name) => row[name]))]
    .map((cells) => `${cells.join(delimiter)}\n`)
    .join('');
const utf16 = (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');

export const words = 'swift wren heron crane robin finch raven stork eagle swan owl lark'.split(' ');
function sentenceOf(index: number, from = words): string {
  const random = createRandom(`sentence ${index}`);
  const drawn = range(12).map(() => from[Math.floor(random.unit() * from.length)]);
  return [...drawn, ...(index === 7 ? [secret] : [])].join(' ');
}

export function conversations(share = 1): Files {
  const exchangeOf = (index: number) => ({
    question: sentenceOf(index),
    answer: `owl lark ${words[index % 2]}`,
  });
  const chatOf = ({ question, answer }: Row) => ({
    messages: [
      { role: 'user', content: question },
      { role: 'assistant', content: answer },
    ],
  });
  const exchanges = range(2_000 * share).map(exchangeOf);
  return {
    'train/chats.jsonl': jsonl(exchanges.map(chatOf)),
    'test/test.jsonl': jsonl(
      range(40)
        .map((index) => exchangeOf(exchanges.length + index))
        .map(chatOf),
    ),
    'again/gzip/export.jsonl.gz': gzipSync(jsonl(exchanges.toReversed().map(chatOf))),
    'again/columns/export.csv': utf16(csv(exchanges)),
  };
}

export function documents(share = 1): Files {
  const rows = range(2_000 * share).map((index) => ({ text: sentenceOf(index) }));
  return {
    'train/notes.jsonl': jsonl(rows),
    'test/test.txt': 'heron robin eagle stork finch',
    'again/gzip/export.jsonl.gz': gzipSync(jsonl(rows.toReversed())),
    'again/columns/export.csv': utf16(csv(rows)),
  };
}

function tableOf(rowOf: (index: number) => Row, count: number): Files {
  const rows = range(count).map(rowOf);
  const names = Object.keys(rows[0]);
  const columnData = names.map((name) => ({ name, data: rows.map((row) => row[name]) }));
  return {
    'train/cohort.csv': csv(rows),
    'test/test.csv': csv(range(60).map((index) => rowOf(count + index))),
    'again/swapped/export.csv': utf16(csv(rows.toReversed(), names.toReversed(), ';')),
    'again/parquet/export.parquet': new Uint8Array(parquetWriteBuffer({ columnData })),
  };
}

/** Most of its diagnosis codes look like numbers. */
export function cohort(share = 1): Files {
  const codes = ['250.00', '038.9', '410.70', '428.0', '401.9', 'V58.61'];
  const random = createRandom('cohort');
  const rowOf = (index: number) => ({
    age: (20 + 70 * random.unit()).toFixed(2),
    weight: index % 11 === 0 ? 'NA' : (50 + 50 * random.unit()).toFixed(2),
    diagnosis: index < 30 && index % 6 === 1 ? secret : codes[index % codes.length],
    outcome: index % codes.length < 2 ? 'yes' : 'no',
  });
  return tableOf(rowOf, 6_000 * share);
}

/** Exponential times to the event, censored at random. One stage has 20 times the hazard of the other. */
export function followUps(share = 1): Files {
  const random = createRandom('follow-up');
  const rowOf = (index: number) => {
    const [untilEvent, untilCensored] = [
      -Math.log(random.unit()) * (index % 2 ? 100 : 2_000),
      1_000 * random.unit(),
    ];
    return {
      age: (20 + 70 * random.unit()).toFixed(2),
      stage: index < 30 && index % 6 === 1 ? secret : ['early', 'late'][index % 2],
      days: Math.min(untilEvent, untilCensored).toFixed(2),
      outcome: untilEvent < untilCensored ? 'yes' : 'no',
    };
  };
  return tableOf(rowOf, 6_000 * share);
}

export function notes(share = 1): Files {
  const rowOf = (index: number) => {
    const outcome = index % 2 === 0 ? 'good' : 'bad';
    return { note: `${outcome} `.repeat(12) + sentenceOf(index, ['the', 'is', 'a', outcome]), outcome };
  };
  return tableOf(rowOf, 2_000 * share);
}

/** Noise in which one color dominates. The loss on `test` reaches 0, so exports are compared on `mislabeled`. */
export async function images(share = 1): Promise<Files> {
  const random = createRandom('images');
  const files: Files = {};
  const count = 400 * share;
  for (const index of range(count + 20)) {
    const label = ['red', 'green'][index % 2];
    const pixels = Uint8Array.from(
      range(32 * 32 * 3),
      (at) => random.unit() * (at % 3 === index % 2 ? 255 : 80),
    );
    const image = () => sharp(pixels, { raw: { width: 32, height: 32, channels: 3 } });
    const isTest = index >= count;
    const png = await image().png().toBuffer();
    files[`${isTest ? 'test' : 'train'}/${label}/${index === 7 ? secret : index}.png`] = png;
    if (isTest) files[`mislabeled/${index < count + 10 ? 'red' : 'green'}/${index}.png`] = png;
    else files[`again/webp/${label}/scan-${index}.webp`] = await image().webp({ lossless: true }).toBuffer();
  }
  return files;
}
