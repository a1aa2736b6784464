/**
 * Uses a model without changing it: validation loss, evaluation sets, delta scores, text generation, inspection and
 * ONNX export.
 *
 * @example
 * const model = await openTextModel('model.onnx');
 * const { bitsPerByte } = await evaluateFiles(model, ['texts/fr'], { field: 'answer' });
 */

export { drawToken } from '@murmuration/writer/internal';
export { evaluateFiles, evaluateText, openTextModel } from './evaluate-file.ts';
export type { Evaluation, Evaluator } from './evaluator.ts';
export {
  createExportedModel,
  type ExportedFile,
  type ExportedModel,
  readExportedModel,
} from './exported-model.ts';
export { generateFromFile } from './generate-from-file.ts';
export type { GenerationOptions } from './generation.ts';
export { type FileInspection, type InspectionLimits, inspectFile } from './inspect-file.ts';
export type { InspectionOptions, InspectionProgress, ModelInspection, SampleSizes } from './inspect-model.ts';
export type { Classification, MultiLabel, Regression } from './metrics/metrics.ts';
export type { Metrics } from './metrics/metrics-tally.ts';
export { type EvaluatorParts, serveEvaluator } from './served-evaluator.ts';
export {
  type CommonState,
  createStoredModel,
  type StoredModel,
  type StoredModelInit,
} from './stored-model.ts';
export type { ExportOptions } from './write-exported-model.ts';
