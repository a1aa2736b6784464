import { lossLowerings } from '../lowerings/losses.ts';
import { lowerings } from '../lowerings/table.ts';
import { checkpointActivations } from './checkpoint-activations.ts';
import { dropIdentities } from './drop-identities.ts';
import { dropSteps } from './drop-steps.ts';
import { exposeStatistics } from './expose-statistics.ts';
import { exposeSteps } from './expose-steps.ts';
import { flattenRows } from './flatten-rows.ts';
import { foldScales } from './fold-scales.ts';
import { hoistInvariants } from './hoist-invariants.ts';
import { insideScans } from './inside-scans.ts';
import { joinSlices } from './join-slices.ts';
import { lowerOperators } from './lower-operators.ts';
import { lowerTraining } from './lower-training.ts';
import { mergeEqualNodes } from './merge-equal-nodes.ts';
import { mergeReshapes } from './merge-reshapes.ts';
import { mergeTransposes } from './merge-transposes.ts';
import { orderNodes } from './order-nodes.ts';
import type { Pass } from './pass.ts';
import { recognizeOperators } from './recognize-operators.ts';
import { recognizeRotations } from './recognize-rotations.ts';
import { recomputeCheap } from './recompute-cheap.ts';
import { scaleRowsLast } from './scale-rows-last.ts';
import { transposeInProducts } from './transpose-in-products.ts';

const lower: Pass = (model, parameters) => lowerOperators(model, parameters, lowerings);
const lowerLosses: Pass = (model, parameters) => lowerOperators(model, parameters, lossLowerings);

/**
 * Run in this order on the forward graph, which is simplified and in the newest operator set, before gradient rules
 * see it: they put fused operators in the place of what exporters write for them, replace operators by others that have
 * rules, or make nodes give what their gradients need.
 */
export const loweringPasses: readonly Pass[] = [
  lowerLosses,
  mergeTransposes,
  dropIdentities,
  recognizeOperators,
  recognizeRotations,
  joinSlices,
  foldScales,
  flattenRows,
  transposeInProducts,
  lower,
  exposeStatistics,
  insideScans((body, values) => exposeStatistics(lower(body, values))),
  hoistInvariants,
  exposeSteps,
];

/** Run in this order on the whole training graph: they replace several nodes by fewer. */
export const fusingPasses: readonly Pass[] = [
  dropSteps,
  lowerTraining,
  insideScans(lowerTraining),
  mergeReshapes,
  dropIdentities,
  mergeEqualNodes,
  scaleRowsLast,
];

/**
 * Run last: they decide what is held for the backward part, what is computed again, and when. What is `costly` to
 * compute again is held, and of the rest so much that all together take no more than `heldBytesMax`.
 */
export const schedulingPasses = (heldBytesMax = 0) =>
  ({
    everything: [orderNodes],
    costly: [(model) => recomputeCheap(model, heldBytesMax), orderNodes],
    cuts: [checkpointActivations, (model) => recomputeCheap(model), orderNodes],
  }) as const satisfies Readonly<Record<string, readonly Pass[]>>;
