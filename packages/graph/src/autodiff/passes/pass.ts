import type { Model } from '../../onnx/model.ts';

/** Rewrites a model into one that computes the same; the parameters are the values by which it is differentiated. */
export type Pass = (model: Model, parameters: readonly string[]) => Model;

/** One pass after the other. */
export const runPasses = (model: Model, passes: readonly Pass[], parameters: readonly string[]): Model =>
  passes.reduce((result, pass) => pass(result, parameters), model);
