import { fileURLToPath } from 'node:url';

/** The bundle has these files beside it; in a clone they lie beside `src` and `dist`. */
const isBundled = !/\/shipped\.[jt]s$/.test(import.meta.url);

const shipped = (path: string): string =>
  fileURLToPath(new URL(isBundled ? `./trainer/${path}` : `../${path}`, import.meta.url));

/** The Python package for PyTorch: a folder that `python3 -m pip install` takes. */
export const pythonFolder: string = shipped('python');

/** How a peer talks to a trainer. */
export const protocolFile: string = shipped('PROTOCOL.md');
