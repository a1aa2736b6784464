import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import sharp from 'sharp';

/** A picture of one grey value, by which a test knows it again. */
const greyPicture = (value: number): Promise<Buffer> =>
  sharp({ create: { width: 4, height: 4, channels: 3, background: { r: value, g: value, b: value } } })
    .png()
    .toBuffer();

/** Writes files by their paths below a folder; a number is a picture of that grey value. */
export async function writeFiles(
  folder: string,
  files: Readonly<Record<string, number | string | Uint8Array>>,
): Promise<string> {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), typeof content === 'number' ? await greyPicture(content) : content);
  }
  return folder;
}
