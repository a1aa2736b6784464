/** For our other packages only: any release may change these. */
export { cachedSnapshots } from './cache.ts';
export { findConfig } from './download-model.ts';
