/** For our other packages only: any release may change these. */
export { type PredictionHead, predictionHeadOf } from './metrics/prediction-head.ts';
export { risksOf } from './metrics/survival-tally.ts';
export type { SiteAnswers } from './sites/site-answers.ts';
export { type SummedMetrics, summedMetrics } from './sites/summed-metrics.ts';
