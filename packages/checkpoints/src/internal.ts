/** For our other packages only: any release may change these. */
export { withTrainedStop } from './trained-stop.ts';
