/** For our other packages only: any release may change these. */

export { answerFiles } from './evaluate-file.ts';
export type { LocalModels, SampleLoss } from './local-models.ts';
export { type PredictionHead, predictionHeadOf } from './metrics/prediction-head.ts';
export { risksOf } from './metrics/survival-tally.ts';
export type { GeneratedAnswers } from './own-text/generated-answers.ts';
export type { OwnText } from './own-text/own-text.ts';
export type { Recitation } from './own-text/recitation.ts';
export type { SiteAnswers } from './sites/site-answers.ts';
export { type SummedMetrics, summedMetrics } from './sites/summed-metrics.ts';
