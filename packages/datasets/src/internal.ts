/** For our other packages only: any release may change these. */

export { reportAsStudied } from './batches/text/text-report.ts';
export { studied } from './study/defaults.ts';
