/** For our other packages only: any release may change these. */
export { readStore } from './read-store.ts';
