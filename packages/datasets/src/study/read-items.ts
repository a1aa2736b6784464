/** What there is to study in each file. */
import { type DataSettings, dataSettingsOf } from '@murmuration/base';
import type { ReadingOptions, TextPiece, TextTaker } from '@murmuration/documents';
import { findTexts, pathOfFound, readBeginning } from '@murmuration/documents';
import type { Item } from '@murmuration/recipe/ingredients';
import { studied } from './defaults.ts';
import { passagesOf } from './passages.ts';

export interface StudyFiles extends DataSettings, Pick<ReadingOptions, 'units'> {
  readonly paths: readonly string[];
}

/** The pieces of one document or conversation. */
export type Text = readonly TextPiece[];

interface Read<File> {
  readonly files: readonly (File & { readonly path: string })[];
  /** The file in which the limit was reached, and those after it. */
  readonly unread: readonly string[];
}

function filesFrom(first: string, init: StudyFiles): string[] {
  const all = findTexts(init.paths, init).files.map(pathOfFound);
  return [first, ...all.slice(all.indexOf(first) + 1)];
}

export async function readStudyTexts(
  init: StudyFiles,
  bytesMax: number,
): Promise<Read<{ readonly texts: readonly Text[] }>> {
  const files: { readonly path: string; readonly texts: Text[] }[] = [];
  const texts: TextPiece[][] = [];
  let path = '';
  const taker: TextTaker = {
    recall(file) {
      path = file.path;
      return undefined;
    },
    take(piece) {
      if (!texts.at(-1)?.at(-1)?.isContinued) texts.push([]);
      texts.at(-1)?.push({ ...piece, bytes: Uint8Array.from(piece.bytes) });
    },
    keep() {
      files.push({ path, texts: texts.splice(0) });
      return 0;
    },
    drop: () => void texts.splice(0),
  };
  const report = await readBeginning(init.paths, taker, {
    ...dataSettingsOf(init),
    bytesMax,
    units: init.units,
    isStudied: true,
  });
  return { files, unread: report ? [] : filesFrom(path, init) };
}

/** `lengthMax` is that of a passage, in characters. */
export async function itemsOf(text: Text, path: string, lengthMax?: number): Promise<readonly Item[]> {
  const turns = text[0]?.turns;
  if (turns) return [{ turns }];
  const blocks = text.flatMap((piece) => piece.blocks ?? []);
  const source = (): string => Buffer.concat(text.map(({ bytes }) => bytes)).toString();
  const passages = await passagesOf(blocks.length > 0 ? blocks : source(), path, lengthMax);
  // Slides repeat their outline, and pages their footer.
  return [
    ...new Map(passages.map((each) => [`${each.titles} ${each.question} ${each.text}`, each])).values(),
  ];
}

/** All items, whatever the model and the time budget. */
export async function readItems(init: StudyFiles): Promise<Read<{ readonly items: readonly Item[] }>> {
  const { files, unread } = await readStudyTexts(init, studied.readBytesMax);
  const itemized = files.map(async ({ path, texts }) => ({
    path,
    items: (await Promise.all(texts.map((text) => itemsOf(text, path)))).flat(),
  }));
  return { files: await Promise.all(itemized), unread };
}
