/** For our other packages only: any release may change these. */
export { cachedSnapshots } from './cache.ts';
