import { FactError } from '@murmuration/base';

/** A graph cannot be differentiated, or its gradients are wrong. */
export class AutodiffError extends FactError<
  /** An operator between a parameter and the loss has no gradient rule. */
  | 'no-rule'
  /** The loss does not depend on a parameter. */
  | 'no-path'
  /** The graph contains an unknown operator. */
  | 'foreign-operator'
  /** Shape inference cannot determine a required shape. */
  | 'unknown-shape'
  /** A data type, attribute or size is not supported. */
  | 'unsupported'
  /** The training settings do not fit the model. */
  | 'bad-request'
  /** The graph cannot compute one gradient per privacy unit. */
  | 'not-by-unit'
  /** A gradient differs from its finite-difference estimate. */
  | 'wrong-gradient'
> {}

export const badRequest = (message: string, facts: object = {}): AutodiffError =>
  new AutodiffError(message, { code: 'bad-request', ...facts });
