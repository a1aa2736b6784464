/** Images, or rows of NumPy arrays, to predict. */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { ImageResize, PixelRange } from '@murmuration/base';
import { EngineError } from '@murmuration/base';
import { sizeInputs } from '../batches/inputs.ts';
import type { SampleFiles } from '../batches/reader.ts';
import { arrayFileName, openArrays } from '../batches/rows/array-files.ts';
import { type Column, closeAll } from '../batches/rows/column.ts';
import { pictureColumnOf, pictureInputOf } from '../batches/rows/picture-samples.ts';
import { predictionBatch } from '../defaults.ts';
import type { PictureList } from '../images/collection.ts';
import { checkPicture, type Pixels } from '../images/decode.ts';
import { findPictures, isFolder, isPicture } from '../images/find-pictures.ts';
import { decoderOf } from '../images/open-pictures.ts';
import { caveatOf, isConstant } from '../images/picture-flaws.ts';
import { idxPictures, readIdxPictures } from '../images/read-idx.ts';
import { type BatchTaker, readBatch } from './batch.ts';

/** `inputs` are those that the predictions depend on. */
type ModelInputs = Pick<SampleFiles, 'inputs' | 'rules'> & {
  readonly range?: PixelRange | undefined;
  readonly resize?: ImageResize | undefined;
};

function picturesAt(path: string, readsDicom: boolean): PictureList {
  const own = existsSync(path) ? [path] : [];
  const files = isFolder(path)
    ? findPictures(path, readsDicom).map((below) => join(path, below))
    : own.filter((file) => isPicture(file, readsDicom));
  const nameOf = (index: number): string => files[index] as string;
  if (files.length > 0) return { count: files.length, pictureAt: nameOf, nameOf };
  if (own.some((file) => idxPictures.test(basename(file)))) return readIdxPictures(path);
  throw new EngineError(`No images found at ${path}. Pass an image, a folder of images, or an IDX file.`, {
    code: 'bad-data-path',
    path,
  });
}

function open(
  path: string,
  { inputs, rules, range, resize }: ModelInputs,
  caveats: Map<number, string>,
): { readonly columns: readonly Column[]; nameOf(row: number): string } {
  const [input, ...others] = inputs.map(pictureInputOf);
  if (!input || others.length > 0 || existsSync(join(path, arrayFileName(input.name))))
    return { columns: openArrays(path, inputs, rules), nameOf: (row) => `${path}, row ${row}` };
  const pictures = picturesAt(path, range !== undefined);
  const { count, nameOf } = pictures;
  const decode = decoderOf(pictures, { ...input.frame, resize }, range);
  const read = async (row: number): Promise<Pixels> => {
    const [pixels, picture] = [await decode(row), pictures.pictureAt(row)];
    const header =
      typeof picture === 'string' ? await checkPicture(picture).catch(() => undefined) : undefined;
    const caveat = caveatOf(
      { name: nameOf(row), header, isConstant: isConstant(pixels, input.frame.channels) },
      range,
    );
    if (caveat) caveats.set(row, caveat);
    return pixels;
  };
  return { columns: [pictureColumnOf({ count, read }, input)], nameOf };
}

/** Throws `EngineError` `bad-data-path`, or `bad-samples` for arrays of another shape than the model's inputs. */
export async function streamArrays(
  paths: readonly string[],
  model: ModelInputs,
  take: BatchTaker,
): Promise<void> {
  const fixed = model.inputs.map(({ shape }) => shape?.[0]).find((size) => typeof size === 'number');
  const size = fixed ?? predictionBatch.samples;
  for (const path of paths) {
    const caveats = new Map<number, string>();
    const { columns, nameOf } = open(path, model, caveats);
    try {
      sizeInputs(model.inputs, size, Object.fromEntries(columns.map(({ input, sample }) => [input, sample])));
      const count = columns[0]?.rows ?? 0;
      for (let first = 0; first < count; first += size) {
        const length = Math.min(size, count - first);
        const rows = Array.from({ length }, (_, place) => ({ ids: [nameOf(first + place)] }));
        const batch = await readBatch(columns, rows, first, fixed);
        const noted = batch.rows.map((row, place) => ({ ...row, caveat: caveats.get(first + place) }));
        caveats.clear();
        await take({ idNames: ['file'], ...batch, rows: noted });
      }
    } finally {
      closeAll(columns);
    }
  }
}
