/** Pictures in a folder for each class: `cat/001.jpg`, `dog/2024/7.png`. */
import { join } from 'node:path';
import type { Collection } from './collection.ts';
import { isFolder, listFolder } from './find-pictures.ts';

const parts = new Set(['train', 'training', 'val', 'valid', 'validation', 'dev', 'test', 'testing', 'eval']);

/** Where the pictures to train on are: in `train`, if a folder has no others than `train`, `test` and the like. */
export function trainingPartOf(folder: string): string {
  const folders = listFolder(folder)
    .map(({ name }) => name)
    .filter((name) => isFolder(join(folder, name)));
  const training = folders.find((name) => /^train(ing)?$/i.test(name));
  return training !== undefined && folders.every((name) => parts.has(name.toLowerCase()))
    ? join(folder, training)
    : folder;
}

/** Absent where no picture lies in a folder. */
export function readFolders(root: string, paths: readonly string[]): Collection | undefined {
  const labels = paths.map((path) =>
    path.includes('/') ? (path.split('/')[0] as string).normalize('NFC') : '',
  );
  if (labels.every((label) => label === '')) return undefined;
  const nameOf = (index: number): string => join(root, paths[index] as string);
  return { labels, pictureAt: nameOf, nameOf, withoutLabel: 'not in a class folder' };
}
