/** Tiny classifiers of each encoder family, and what `transformers` computes with them (`encoder-reference.py`). */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { temporaryFolder } from './temporary-folder.ts';

export interface TinyEncoder {
  /** Bytes as characters, by file name. */
  readonly files: Readonly<Record<string, string>>;
  readonly texts: readonly string[];
  readonly labels: readonly string[];
  readonly ids: readonly (readonly number[])[];
  readonly logits: readonly number[];
}

export const tinyEncoders: Readonly<Record<'bert' | 'distilbert' | 'roberta' | 'xlm-roberta', TinyEncoder>> =
  JSON.parse(
    gunzipSync(
      readFileSync(new URL('../packages/models/test/encoders/fixtures.json.gz', import.meta.url)),
    ).toString(),
  );

export function writeEncoder(folder: string, { files }: TinyEncoder): string {
  mkdirSync(folder, { recursive: true });
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(folder, name), bytes, 'latin1');
  return folder;
}

/** The model's folder, which is removed after the test. */
export const encoderFolder = (test: TestContext, encoder: TinyEncoder): string =>
  writeEncoder(temporaryFolder(test), encoder);
