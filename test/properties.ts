/** fast-check with the same cases at each run. */
// biome-ignore lint/style/noRestrictedImports: this module seeds it
import * as fc from 'fast-check';
import { seed } from './seed.ts';

fc.configureGlobal({ seed });

export { fc };
