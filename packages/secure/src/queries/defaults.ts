/** All sites must agree on these, so they are part of the run format. */

/** In scales from the center: far beyond the model's range, so that a skewed column keeps its mean. */
export const sumClip = 64;
/** Sums of squares of clipped values then fit for 2²⁷ rows. */
export const fractionBits = 24;
/** On each side of a column's center. A bin is at least a twentieth of the scale, so they cover the model's range. */
export const sideBins = 121;
/** Quartiles need so much of a column in its histogram, which lacks the sites that have only a few values. */
export const histogramShareMin = 0.9;
/** The 97.5th. */
export const normalPercentile = 1.959963984540054;
/**
 * The Hessian has the weight of a patient who alone has two levels, and its exact value would give the other columns away.
 * Far from the optimum a weight keeps one bit, and below this decrement as many as standard errors need.
 */
export const blurring = { firstBits: 1, decrement: 1e-3, lastBits: 6 } as const;
/** Rows beyond the number of coefficients. */
export const freedomMin = 20;
/** Their Hessian fits into a vector, and their description into a query. */
export const termsMax = 350;
export const newtonStepsMax = 25;
/** Of the squared Newton decrement: no coefficient would move by more than 3·10⁻⁸ standard errors. */
export const convergedDecrement = 1e-15;
/** Below it, a variance that still grows belongs to an infinite coefficient. */
export const separatedDecrement = 1e-7;
/** Risks from 10⁻⁷ on are told apart. */
export const logitMax = 16;
/** The places for a group's mean score. A study has a histogram for each model. */
export const scoreBinsMax = { study: 4_096, other: 16_384 } as const;
/** Of a site's scores on one side of the threshold. The larger a group, the less it shows of one patient's outcome. */
export const scoreGroupsMax = 64;
/** Of all classes' histograms together. */
export const scoreCellsMax = 50_000;
/** Their confusion matrix fits beside the histograms. */
export const classesMax = 100;
