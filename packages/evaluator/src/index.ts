/**
 * Uses a model without changing it: validation loss, evaluation sets, delta scores, text generation, inspection and
 * ONNX export.
 *
 * @example
 * const model = await openTextModel('model.onnx');
 * const { bitsPerByte } = await evaluateFiles(model, ['texts/fr'], { field: 'answer' });
 */
export { answerFiles, evaluateFiles, evaluateText, openTextModel } from './evaluate-file.ts';
export type { Evaluation, Evaluator } from './evaluator.ts';
export {
  createExportedModel,
  type ExportedFile,
  type ExportedModel,
  readExportedModel,
} from './exported-model.ts';
export { inspectFile } from './inspect-file.ts';
export type { InspectionProgress } from './inspect-model.ts';
export type { LocalModels, SampleLoss } from './local-models.ts';
export { type PredictionHead, predictionHeadOf } from './metrics/prediction-head.ts';
export { risksOf } from './metrics/survival-tally.ts';
export type { GeneratedAnswers } from './own-text/generated-answers.ts';
export type { OwnText } from './own-text/own-text.ts';
export type { Recitation } from './own-text/recitation.ts';
export { type EvaluatorParts, serveEvaluator } from './served-evaluator.ts';
export type { SiteAnswers } from './sites/site-answers.ts';
export { type SummedMetrics, summedMetrics } from './sites/summed-metrics.ts';
export {
  type CommonState,
  createStoredModel,
  type StoredModel,
  type StoredModelInit,
} from './stored-model.ts';
export type { ExportOptions } from './write-exported-model.ts';
