/** Reads a bounded sample of any data into a sketch, without a model or a schema. */

import { statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { type DataSettings, textSettingsOf } from '@murmuration/base';
import {
  archiveOf,
  DocumentsError,
  findFiles,
  hasGuessedEncoding,
  pathOfFound,
  readRecords,
} from '@murmuration/documents';
import { sketchSizes } from '../defaults.ts';
import { dicomName } from '../images/dicom/dicom-file.ts';
import { findPictures, isPicture, pictureName } from '../images/find-pictures.ts';
import { idxPictures, readIdxPair } from '../images/read-idx.ts';
import { tableName } from '../tables/read-rows.ts';
import { hashOf, Sketch } from './sketch.ts';
import { sketchTable, type Table, tablesIn } from './sketch-table.ts';
import { sketchArray, sketchPicture } from './sketch-tensors.ts';
import { sketchDocuments, sketchWords } from './sketch-text.ts';

const jsonName = /\.(jsonl?|ndjson)(\.(gz|zst))?$/i;

/** Records without lists or objects in them are a table. */
async function tablesInJson(file: string, cellsMax: number): Promise<readonly Table[]> {
  if (statSync(file).size > sketchSizes.jsonBytesMax) return [];
  const { records } = await readRecords(file).catch(() => ({ records: [] }));
  const objects = records.flatMap((each) =>
    'value' in each && each.value instanceof Object ? [each.value as Record<string, unknown>] : [],
  );
  if (objects.some((each) => Object.values(each).some((value) => value instanceof Object))) return [];
  const names = [...new Set(objects.flatMap(Object.keys))];
  const rows = objects
    .slice(0, cellsMax / names.length)
    .map((each) => names.map((name) => String(each[name] ?? '')));
  return [{ names, rows }];
}

/** The cells that are prose; dates and codes are equal in unrelated tables. */
function proseIn(tables: readonly Table[], lengthMax: number): readonly string[] {
  let length = 0;
  return tables
    .flatMap(({ rows }) => rows.flat())
    .filter((cell): cell is string => {
      if (length > lengthMax || typeof cell !== 'string' || !/\p{L}{4}/u.test(cell)) return false;
      length += cell.length;
      return true;
    });
}

const listsPictures = ({ rows: [first = []] }: Table): boolean =>
  first.some((cell) => pictureName.test(String(cell)) || dicomName.test(String(cell)));

type BeforeFile = (file: string) => Promise<void>;

class Sketcher {
  readonly sketch = new Sketch();
  readonly #paths: readonly string[];
  readonly #settings: DataSettings;
  readonly #beforeFile: BeforeFile | undefined;

  constructor(paths: readonly string[], settings: DataSettings, beforeFile: BeforeFile | undefined) {
    this.#beforeFile = beforeFile;
    this.#paths = paths;
    this.#settings = textSettingsOf(settings);
  }

  /** Samples files by name, so that a converted folder gives the same ones. */
  async addFiles(files: readonly string[]): Promise<void> {
    const drawn = files
      .map((file) => ({ file, draw: Number(hashOf(basename(file).replace(/\..*/, ''))) }))
      .sort((a, b) => a.draw - b.draw)
      .slice(0, sketchSizes.filesMax);
    const share = 1 / Math.min(files.length, sketchSizes.sharesMax);
    let used = 0;
    for (const { file } of drawn) {
      if (used >= 1) return;
      await this.#beforeFile?.(file);
      // What cannot be read is not trained on.
      used += Math.min(share, await this.#add(file, share).catch(() => 0));
      await setImmediate();
    }
  }

  /** Reads up to a `share` of what a sketch may read, and returns how much it has read. */
  async #add(file: string, share: number): Promise<number> {
    const { sketch } = this;
    // A ZIP that is read as a folder was replaced by its files, of which only the text is trained on.
    const archive = archiveOf(file);
    if (archive) return archive === resolve(file) ? 0 : await this.#addText(file, share, []);
    if (isPicture(file)) return (await sketchPicture(sketch, file, file)) / sketchSizes.pixelValuesMax;
    if (/\.npy$/i.test(file)) return await sketchArray(sketch, file, share);
    if (!idxPictures.test(basename(file))) return await this.#addRecords(file, share);
    const { labels, pictureAt } = readIdxPair(file);
    for (const index of labels.keys().take(sketchSizes.filesMax))
      await sketchPicture(sketch, file, pictureAt(index));
    return share;
  }

  async #addRecords(file: string, share: number): Promise<number> {
    const { cellsMax, textBytesMax } = sketchSizes;
    const isNamed = this.#paths.includes(file);
    const hasCells = jsonName.test(file) || tableName.test(file);
    const read = jsonName.test(file) ? tablesInJson : tablesIn;
    const tables = hasCells || isNamed ? await read(file, share * cellsMax) : [];
    const pictures = tables.some(listsPictures) ? findPictures(dirname(file)) : [];
    if (pictures.length > 0) {
      if (isNamed) await this.addFiles(pictures.map((path) => join(dirname(file), path)));
      return 0;
    }
    // Long or nested JSON can be a table, too. It adds only rows, so that the other hashes stay those of stored sketches.
    const isUnread = tables.length === 0 && jsonName.test(file);
    for (const table of isUnread ? await tablesIn(file, share * cellsMax) : tables)
      sketchTable(this.sketch, file, table);
    const cells = tables.reduce((sum, { names, rows }) => sum + names.length * rows.length, 0);
    const prose = hasCells ? proseIn(tables, share * textBytesMax) : [];
    return Math.max(cells / cellsMax, await this.#addText(file, share, prose));
  }

  async #addText(file: string, share: number, prose: readonly string[]): Promise<number> {
    this.sketch.hasGuessedEncoding ||= await hasGuessedEncoding(file);
    const bytesMax = share * sketchSizes.textBytesMax;
    const documents = await sketchDocuments(this.sketch, file, { ...this.#settings, bytesMax });
    // Cells have all columns, whatever `field` is; documents have the nested ones.
    const texts = 2 * prose.join('').length > documents.join('').length ? prose : documents;
    sketchWords(this.sketch, file, texts);
    return texts.join('').length / sketchSizes.textBytesMax;
  }
}

/** Missing and unreadable files add nothing. */
export async function sketchData(
  paths: readonly string[],
  settings: DataSettings = {},
  beforeFile?: BeforeFile,
): Promise<Sketch> {
  const sketcher = new Sketcher(paths, settings, beforeFile);
  for (const path of paths) if (archiveOf(path)) await beforeFile?.(path);
  try {
    const { files } = findFiles(paths, { skipOf: () => undefined });
    await sketcher.addFiles(files.map(pathOfFound));
  } catch (error) {
    if (!(error instanceof DocumentsError)) throw error;
  }
  return sketcher.sketch;
}
