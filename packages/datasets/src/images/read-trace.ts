import { hash } from 'node:crypto';
import { open, readFile } from 'node:fs/promises';
import { traceBytes } from '../defaults.ts';
import type { GreyPicture } from './collection.ts';
import { isDicomImage, parseDicom, pixelBytesOf } from './dicom/dicom-file.ts';

/** The size of a file and its end: what cameras write at the beginning is much alike. */
export async function readTrace(picture: string | GreyPicture): Promise<Uint8Array> {
  if (typeof picture !== 'string') return picture.data;
  // Uncompressed scans end alike, and anonymization changes their size.
  if (isDicomImage(picture))
    return hash('sha256', pixelBytesOf(parseDicom(await readFile(picture))), 'buffer');
  const file = await open(picture);
  try {
    const { size } = await file.stat();
    const end = Buffer.alloc(8 + Math.min(size, traceBytes));
    end.writeDoubleLE(size);
    await file.read(end, 8, end.length - 8, size - end.length + 8);
    return end;
  } finally {
    await file.close();
  }
}
