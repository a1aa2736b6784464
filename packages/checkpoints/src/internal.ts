/** For our other packages only: any release may change these. */

export { mlpNames } from './check-header.ts';
export { openFolderWeights } from './files/folder/open-folder.ts';
export { fixedRotaryLength } from './graph-of.ts';
export { withTrainedStop } from './trained-stop.ts';
export { weightRmsOf } from './weight-rms.ts';
