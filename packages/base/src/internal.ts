/** For our other packages only: any release may change these. */
export { type TaskKind, type TaskTraits, taskKindOf, taskTraitsOf } from './task-kind.ts';
