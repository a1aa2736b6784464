import type { Model } from '../onnx/model.ts';
import { withRunnableOpset } from '../onnx/runnable-opset.ts';
import { runPasses } from './passes/pass.ts';
import { type Gradient, renameOutputs } from './passes/rename-outputs.ts';
import { fusingPasses, schedulingPasses } from './passes/table.ts';
import type { DifferentiateRequest } from './request.ts';

/** The training graph that a model with its backward part becomes: loss and gradients are its outputs, in good order. */
export function outputGradients(
  model: Model,
  { loss, parameters, hold = 'costly', heldBytesMax }: DifferentiateRequest,
  gradients: readonly Gradient[],
): Model {
  const fused = runPasses(renameOutputs(model, loss, gradients), fusingPasses, parameters);
  return withRunnableOpset(runPasses(fused, schedulingPasses(heldBytesMax)[hold], parameters));
}
