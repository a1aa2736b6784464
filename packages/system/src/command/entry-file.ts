import { fileURLToPath } from 'node:url';

/** Beside the bundle in an installed package, beside `src` and `dist` in a clone. */
export const isBundled: boolean = !/\/entry-file\.[jt]s$/.test(import.meta.url);

/** The file that Node runs as `murmur`, for peers in processes of their own. */
export const entryFile: string = fileURLToPath(
  new URL(isBundled ? './murmur.js' : '../../../cli/bin/murmur.js', import.meta.url),
);
