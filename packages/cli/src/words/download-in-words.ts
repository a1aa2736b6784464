import { formatBytes } from './format.ts';

/** `12.0 MB of 146 MB, 8 %`. */
export const downloadInWords = ({ bytes, size }: { readonly bytes: number; readonly size: number }): string =>
  `${formatBytes(bytes)} of ${formatBytes(size)}, ${Math.floor((100 * bytes) / Math.max(1, size))} %`;
