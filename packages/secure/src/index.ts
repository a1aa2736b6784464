/** Secure aggregation: sums over a fixed list of sites, of which nobody sees one site's part. */
export {
  maskedParametersMax,
  sitesMax,
  sitesMin,
  statementBytesMax,
  stepExtras,
  sumsMax,
  valuesMax,
} from './defaults.ts';
export { SecureError } from './errors.ts';
export { answerCohort, type Cohort } from './queries/cohort.ts';
export { answerRegression } from './queries/newton-sums.ts';
export type { PooledRegression } from './queries/regression.ts';
export { ScoreSums } from './queries/score-sums.ts';
export {
  type Findings,
  isComplete,
  nextQuery,
  problemOfQueries,
  type Query,
  readSums,
} from './queries/sequence.ts';
export { type SummedSettings, scoredClassesOf, summedDataOf } from './queries/summed-settings.ts';
export { SecureSums } from './sums/secure-sums.ts';
export { type Consortium, problemOfSites, supersedes } from './sums/statement.ts';
export { StepSums } from './sums/step-sums.ts';
export { decodeStep, encodeStep } from './sums/step-vector.ts';
export { openTranscript, type Sum } from './sums/transcript.ts';
