/** Folders and short texts that the tests share. The texts are model-made. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Turn } from '@murmuration/tokenizer';
import { strToU8, zipSync } from 'fflate';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import type { ReadingOptions } from '../src/formats/reading.ts';
import { readTexts } from '../src/read-texts.ts';
import type { DocumentsReport } from '../src/report.ts';
import { MemoryTaker } from './memory-taker.ts';

export const mill = {
  german: 'Die alte Mühle „am Fluss“ stand seit Jahren leer, und niemand wusste, warum.\n',
  french:
    'Le vieux moulin près de la rivière était vide depuis des années, et personne ne savait pourquoi.\n',
  polish: 'Stary młyn nad rzeką stał pusty od lat i nikt nie wiedział dlaczego. Żółta gęś poszła spać.\n',
  russian: 'Старая мельница у реки пустовала много лет, и никто не знал почему.\n',
  ukrainian: 'Старий млин біля річки стояв порожній багато років, і ніхто не знав чому.\n',
  turkish: 'Nehrin kıyısındaki eski değirmen yıllardır boştu ve kimse nedenini bilmiyordu.\n',
  lithuanian: 'Senas malūnas prie upės daug metų stovėjo tuščias, ir niekas nežinojo kodėl.\n',
  greek: 'Ο παλιός μύλος δίπλα στο ποτάμι ήταν άδειος για χρόνια και κανείς δεν ήξερε γιατί.\n',
  arabic: 'كانت الطاحونة القديمة بجانب النهر فارغة منذ سنوات ولم يعرف أحد السبب.\n',
  hebrew: 'הטחנה הישנה ליד הנהר עמדה ריקה שנים רבות ואיש לא ידע מדוע.\n',
  hindi: 'नदी के किनारे की पुरानी चक्की बरसों से खाली थी, और कोई नहीं जानता था क्यों।\n',
  thai: 'โรงสีเก่าริมแม่น้ำว่างเปล่ามาหลายปีและไม่มีใครรู้ว่าทำไม\n',
  japanese: '川のそばの古い水車小屋は何年も空いていて、誰もその理由を知らなかった。\n',
  chinese: '河边的老磨坊空了很多年，没有人知道为什么。男孩回家了。\n',
  korean: '강가의 오래된 방앗간은 몇 년 동안 비어 있었고 아무도 이유를 몰랐다.\n',
} as const;

/** What paths hold, with all mail, and what is told of it. */
export async function readAll(
  ...paths: readonly string[]
): Promise<{ readonly texts: readonly string[]; readonly report: DocumentsReport }> {
  const taker = new MemoryTaker();
  const report = await readTexts(paths, taker, { sentMail: false });
  return { texts: taker.texts, report };
}

/** How the formats read a file with this name and content: its texts, and the format. */
export async function readAs(
  t: TestContext,
  name: string,
  content: string | Uint8Array,
): Promise<{ readonly format: string; readonly texts: readonly string[] }> {
  const path = join(temporaryFolder(t), name);
  writeFileSync(path, content);
  const { texts, report } = await readAll(path);
  return { format: Object.keys(report.formats).join(), texts };
}

/** Why a file with this name and content is left out. */
export async function reasonFor(t: TestContext, name: string, content: string | Uint8Array): Promise<string> {
  const path = join(temporaryFolder(t), name);
  writeFileSync(path, content);
  const { report } = await readAll(path);
  return report.left.map(({ reason }) => reason).join();
}

/** A zip with these files, in this order. */
export const zipOf = (files: Readonly<Record<string, string>>): Uint8Array =>
  zipSync(Object.fromEntries(Object.entries(files).map(([name, text]) => [name, strToU8(text)])));

export const jsonLinesOf = (records: readonly unknown[]): string =>
  records.map((each) => `${JSON.stringify(each)}\n`).join('');

export interface ReadTurns {
  readonly texts: readonly string[];
  readonly turns: readonly (readonly Turn[] | undefined)[];
  readonly reasons: readonly string[];
  readonly report: DocumentsReport;
}

/** What is read of a folder with these files, by their paths within it. */
export async function readFiles(
  t: TestContext,
  files: Readonly<Record<string, string | Uint8Array>>,
  options: ReadingOptions = {},
): Promise<ReadTurns> {
  const folder = temporaryFolder(t);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  const taker = new MemoryTaker();
  const report = await readTexts([folder], taker, options);
  const reasons = report.left.map(({ reason }) => reason);
  return { texts: taker.texts, turns: taker.pieces.map(({ turns }) => turns), reasons, report };
}
