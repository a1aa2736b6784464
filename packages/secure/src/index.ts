/** Secure aggregation: sums over a fixed list of sites, of which nobody sees one site's part. */
export { sitesMax, statementBytesMax, stepExtras, sumsMax, valuesMax } from './defaults.ts';
export { SecureError } from './errors.ts';
export type { Cohort } from './queries/cohort.ts';
export { familyOf } from './queries/design.ts';
export { sumOver } from './queries/fixed-point.ts';
export { mergedUntil } from './queries/microaggregation.ts';
export type { PooledRegression } from './queries/regression.ts';
export { ScoreSums } from './queries/score-sums.ts';
export { type SummedSettings, scoredClassesOf, summedDataOf } from './queries/summed-settings.ts';
export { cellMinOf, type SiteRows, type Table, variablesOf } from './queries/variables.ts';
export type { Prediction } from './study/cross-validation.ts';
export type { StudyModel } from './study/models.ts';
export type { Exclusions } from './study/population.ts';
export { answerQuestions } from './study/questions.ts';
export {
  encodeQuery,
  type Findings,
  nextQuery,
  problemOfQueries,
  type Query,
  readSums,
} from './study/sequence.ts';
export type { SurvivalCurves } from './study/survival-curves.ts';
export type { TableOne } from './study/table-one.ts';
export { SecureSums } from './sums/secure-sums.ts';
export { problemOfSites, supersedes } from './sums/statement.ts';
export { StepSums } from './sums/step-sums.ts';
export { decodeStep, encodeStep } from './sums/step-vector.ts';
export { openTranscript } from './sums/transcript.ts';
