/**
 * From a forward graph to a training graph. The model is first brought into one canonical form (only what the loss
 * needs, newest operator set, constants folded, lowered), so that each gradient rule sees its operator in one way of
 * writing; `reverse.ts` then appends the backward graph, and passes fuse what belongs together.
 */
import type { Model } from '../onnx/model.ts';
import { createBackward } from './backward.ts';
import { canonicalForm } from './canonical-form.ts';
import { badRequest } from './errors.ts';
import { gradientOutputs, outputGradients } from './output-gradients.ts';
import { checkRequest, type DifferentiateRequest, requireGradients } from './request.ts';
import { appendGradients } from './reverse.ts';
import { gradientRules } from './rules/table.ts';

/**
 * The same graph plus its backward graph: outputs `loss` and, in the order asked for, `gradient:<parameter>` of each
 * parameter's shape. Values of the forward graph that the gradients do not need are left out, other outputs too.
 *
 * Throws `AutodiffError`: `no-rule` names operator, node and the path to the loss; `no-path` a parameter that the
 * loss does not depend on; `unknown-shape` a value whose rank is needed and not known; `unsupported` a node whose
 * settings or types have no gradient here; `bad-request`.
 */
export function differentiate(model: Model, request: DifferentiateRequest): Model {
  checkRequest(model, request);
  const { loss, parameters, rules } = request;
  const forward = canonicalForm(model, request);
  const backward = createBackward(forward);
  const lossShape = backward.knownShape(loss) ?? [];
  if (lossShape.length !== 0)
    throw badRequest(
      `The loss ${loss} must be a scalar, but has shape [${lossShape}]. Reduce it to a mean or a sum.`,
      { loss },
    );
  const gradients = appendGradients(backward, {
    nodes: forward.graph.nodes,
    seeds: new Map([[loss, backward.number(1, loss)]]),
    sources: parameters,
    rules: { ...gradientRules, ...rules },
  });
  const found = requireGradients(parameters, request, (parameter) => gradients.get(parameter));
  return outputGradients(backward.graph.model(), request, gradientOutputs(backward, parameters, found));
}
