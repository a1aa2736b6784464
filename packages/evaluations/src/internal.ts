/** For our other packages only: any release may change these. */
export { keepsTo } from './measure-set.ts';
