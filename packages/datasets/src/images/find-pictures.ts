import { type Dirent, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { folderDepthMax } from '@murmuration/documents';
import { picturesMax } from '../defaults.ts';
import { ImagesError } from '../errors.ts';
import { isDicomImage } from './dicom/dicom-file.ts';

/** BMP and most HEIC files cannot be decoded; who has them learns it when they are read. */
export const pictureName: RegExp = /\.(jpe?g|jpe|jfif|png|webp|gif|tiff?|avif|hei[cf]|bmp)$/i;
const hidden = /^(\.|__MACOSX$)/;

/** Runs without a pixel range ignore DICOM files, as the versions that created them did. */
export const isPicture = (path: string, readsDicom = true): boolean =>
  pictureName.test(path) || (readsDicom && isDicomImage(path));

export const isFolder = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;

/** Whether a link leads to a folder or a file; one that leads nowhere is neither. */
function kindOf(entry: Dirent, path: string): 'folder' | 'file' | undefined {
  const seen = entry.isSymbolicLink() ? statSync(path, { throwIfNoEntry: false }) : entry;
  if (seen?.isDirectory()) return 'folder';
  return seen?.isFile() ? 'file' : undefined;
}

/** Names in a folder that are not hidden, in an order that does not depend on the file system. */
export function listFolder(folder: string): readonly Dirent[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !hidden.test(name))
    .sort((left, right) => (left.name < right.name ? -1 : 1));
}

/**
 * The pictures below a folder, by their names, as paths from it with `/`. Throws `ImagesError` `too-many-pictures`, and
 * the system's errors for the folder itself.
 */
export function findPictures(root: string, readsDicom = true): readonly string[] {
  const found: string[] = [];
  function search(below: string, depth: number): void {
    for (const entry of listFolder(join(root, below))) {
      const path = below === '' ? entry.name : `${below}/${entry.name}`;
      const kind = kindOf(entry, join(root, path));
      if (kind === 'folder' && depth < folderDepthMax) search(path, depth + 1);
      if (kind === 'file' && isPicture(join(root, path), readsDicom) && found.push(path) > picturesMax)
        throw new ImagesError(`${root}: too many images. The limit is ${picturesMax}.`, {
          code: 'too-many-pictures',
          root,
        });
    }
  }
  search('', 0);
  return found;
}
