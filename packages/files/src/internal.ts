/** For our other packages only: any release may change these. */
export { pathKeys } from './path-keys.ts';
export { removeMatching } from './remove.ts';
