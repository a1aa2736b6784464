/** Question `data`: how fast do a peer's files become tokens, and how much memory does that take? See README.md. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { TextTaker } from '@murmuration/documents';
import { readTexts } from '@murmuration/documents';
import { trainVocabulary } from '@murmuration/tokenizer';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import { createMoreText } from './more-text.ts';
import type { CorpusRead, CorpusToRead } from './read-corpus.ts';
import { type FormatName, formatNames, inLatin, writeTexts } from './write-formats.ts';

export interface DataFigures {
  /** From text files to token files, with a trained tokenizer. */
  readonly tokensPerSecondPerCore: number;
  /** Megabytes of text per second of one core, from files to texts. */
  readonly readMBPerSecond: Readonly<Record<FormatName, number>>;
  /** The most that the process held which read the largest size, 10 GB unless another was asked for. */
  readonly memoryMB10GB: number | undefined;
  /** Until it finds all of that ready. */
  readonly secondStartSeconds: number;
}

const latin = ['de', 'en', 'es', 'fr', 'id', 'it', 'pt'];
const others = ['ar', 'hi', 'ja', 'ko', 'pl', 'ru', 'tr', 'uk', 'vi', 'zh'];

const million = 1e6;
const gigabyte = 1e9;
const fileBytes = 100 * million;
const vocabulary = 16_384;
/** So many texts, of some twenty pages each, take a core about a second. */
const textCounts: Readonly<Record<FormatName, number>> = {
  txt: 2_000,
  jsonl: 2_000,
  parquet: 1_000,
  docx: 100,
  pdf: 20,
};
const textBytes = 50_000;
const repetitions = 3;

const median = (values: readonly number[]): number =>
  values.toSorted((left, right) => left - right)[Math.floor(values.length / 2)] as number;

const textIn = (folder: string): Buffer =>
  Buffer.concat(
    readdirSync(folder)
      .sort()
      .map((name) => readFileSync(join(folder, name))),
  );

/** Takes texts and keeps nothing. */
const forgetful: TextTaker = { recall: () => undefined, take() {}, keep: () => 0, drop() {} };

/** Megabytes of text that one core reads in a second, whatever else runs on the machine. */
async function readingSpeed(folder: string): Promise<number> {
  const speeds: number[] = [];
  for (let repetition = 0; repetition < repetitions; repetition++) {
    const used = process.cpuUsage();
    const { bytes } = await readTexts([folder], forgetful);
    const { user, system } = process.cpuUsage(used);
    speeds.push(bytes / (user + system));
  }
  return median(speeds);
}

async function measureFormats(
  folder: string,
  source: Buffer,
  share: number,
): Promise<Record<FormatName, number>> {
  const fill = createMoreText(source, 'formats');
  const texts = Array.from({ length: share * Math.max(...Object.values(textCounts)) }, () => {
    const bytes = Buffer.alloc(textBytes);
    fill(bytes);
    return inLatin(bytes.toString());
  });
  const speeds = {} as Record<FormatName, number>;
  for (const format of formatNames) {
    const files = join(folder, format);
    writeTexts(files, format, texts.slice(0, share * textCounts[format]));
    speeds[format] = Number((await readingSpeed(files)).toFixed(1));
    rmSync(files, { recursive: true });
    console.log(`${format.padStart(10)} ${speeds[format].toFixed(1).padStart(8)} MB/s`);
  }
  return speeds;
}

function readCorpus(wanted: CorpusToRead): CorpusRead {
  const script = join(import.meta.dirname, 'read-corpus.ts');
  const told = execFileSync(process.execPath, [...process.execArgv, script, JSON.stringify(wanted)], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return JSON.parse(told) as CorpusRead;
}

const row = (cells: readonly string[]): void => console.log(cells.map((cell) => cell.padStart(14)).join(''));

/** Reads files into a new folder, and starts a second time. */
function measureCorpus(
  folder: string,
  from: Omit<CorpusToRead, 'directory'>,
): CorpusRead & { readonly again: number } {
  const directory = join(folder, 'store');
  const first = readCorpus({ directory, ...from });
  const again = readCorpus({ directory, ...from }).seconds;
  rmSync(directory, { recursive: true });
  const { bytes, tokens, cpuSeconds, peakMB } = first;
  row([
    `${Number((bytes / gigabyte).toPrecision(3))} GB`,
    from.tokenizer === undefined ? 'bytes' : vocabulary.toLocaleString('en'),
    cpuSeconds.toFixed(0),
    (bytes / cpuSeconds / million).toFixed(1),
    (tokens / cpuSeconds / million).toFixed(1),
    peakMB?.toFixed(0) ?? '–',
    again.toFixed(2),
  ]);
  return { ...first, again };
}

/** Files of text that goes on and on. */
function writeFiles(folder: string, source: Buffer, bytes: number): readonly string[] {
  mkdirSync(folder);
  const fill = createMoreText(source, 'files');
  const text = Buffer.alloc(Math.min(bytes, fileBytes));
  return Array.from({ length: Math.ceil(bytes / text.length) }, (_, index) => {
    const path = join(folder, `${String(index).padStart(4, '0')}.txt`);
    fill(text);
    writeFileSync(path, text);
    return path;
  });
}

/**
 * `--gigabytes N` reads so much instead of 10, and a tenth and a hundredth of it; `--folder` is where all is written.
 */
export async function bench(options: readonly string[]): Promise<DataFigures> {
  const { values } = parseArgs({
    args: [...options],
    options: {
      gigabytes: { type: 'string' },
      quick: { type: 'boolean', default: false },
      folder: { type: 'string', default: tmpdir() },
    },
  });
  const bytes = Number(values.gigabytes ?? (values.quick ? 0.01 : 10)) * gigabyte;
  if (!(bytes >= 10 * million)) throw new Error(`expected --gigabytes from 0.01 on, got ${values.gigabytes}`);
  const folder = mkdtempSync(join(values.folder, 'murmuration-data-'));
  try {
    const sources = await prepareCorpus(join(folder, 'source'), [...latin, ...others]);
    const texts = sources.map((language) => textIn(language.folder));
    const readMBPerSecond = await measureFormats(
      folder,
      Buffer.concat(texts.slice(0, latin.length)),
      values.quick ? 0.05 : 1,
    );

    const tokenizer = join(folder, 'tokenizer.json');
    const groups = sources.map(({ language }, index) => ({
      name: language,
      texts: [texts[index] as Buffer],
    }));
    writeFileSync(tokenizer, trainVocabulary({ vocabulary, groups }).file);
    const paths = writeFiles(join(folder, 'texts'), Buffer.concat(texts), bytes);
    const first = (share: number): readonly string[] => paths.slice(0, Math.ceil(share * paths.length));
    row(['text', 'tokens', 'CPU s', 'MB/s', 'M tokens/s', 'peak MB', 'again s']);
    const trained = measureCorpus(folder, { paths: first(0.01), tokenizer });
    for (const share of [0.01, 0.1]) measureCorpus(folder, { paths: first(share) });
    const all = measureCorpus(folder, { paths });
    return {
      tokensPerSecondPerCore: Math.round(trained.tokens / trained.cpuSeconds),
      readMBPerSecond,
      memoryMB10GB: all.peakMB && Math.round(all.peakMB),
      secondStartSeconds: Number(all.again.toFixed(2)),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
