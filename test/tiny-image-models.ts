/** Tiny classifiers of each image family, and what `transformers` computes with them (`image-model-reference.py`). */
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { writeFiles } from './image-files.ts';

interface TinyImageModel {
  /** Bytes as characters, by file name. */
  readonly files: Readonly<Record<string, string>>;
  /** [image, height, width, channel], before rescaling. */
  readonly pixels: readonly number[];
  readonly logits: readonly number[];
}

export const tinyImages: {
  readonly labels: readonly string[];
  /** PNG files, as characters. */
  readonly images: readonly string[];
  readonly models: Readonly<Record<'dinov2' | 'vit' | 'basic' | 'bottleneck', TinyImageModel>>;
} = JSON.parse(gunzipSync(readFileSync(new URL('tiny-image-models.json.gz', import.meta.url))).toString());

export const writeImageModel = (folder: string, { files }: TinyImageModel): Promise<unknown> =>
  writeFiles(
    folder,
    Object.fromEntries(Object.entries(files).map(([name, bytes]) => [name, Buffer.from(bytes, 'latin1')])),
  );
