/** For our other packages only: any release may change these. */

export type { Change } from './job-change.ts';
export { JobFolder } from './job-folder.ts';
export { nextPace } from './job-pace.ts';
export { attachPrefix, jobFolderOf } from './trainer-command.ts';
