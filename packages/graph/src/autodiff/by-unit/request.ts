import type { DifferentiateRequest } from '../request.ts';

/** What to differentiate by what, sample by sample. */
export interface ByUnitRequest extends DifferentiateRequest {
  /** A sample's gradient by all parameters together is not longer than this when it is added. */
  readonly clipNorm: number;
  /**
   * How many samples the new graph takes at once. The model's sizes are then those of a single one; unless given, they
   * are those of the whole batch.
   */
  readonly batch?: number;
}
