/** The length of a run with differential privacy: noise is calibrated to it, and it must not depend on the data. */
export const privateRounds = 100;

/** A step's noise is the same for any number of units, so lots are large: 64 units. */
export const privateLot = { batch: 8, accumulate: 8 } as const;

/** With secure aggregation, such a delta is a tenth of one step's masked vector. */
export const maskedDeltas = { k: 1_024, bits: 8, delta: { feedback: 1, ahead: 0, momentsEvery: 0 } } as const;

/** A round only certifies the model, so it can take the steps of several. A crash repeats one. */
export const mergedRounds = 4;
