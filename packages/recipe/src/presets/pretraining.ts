/** For `init`'s model. A wider one gets a lower learning rate in proportion. */
export const pretrainingRate = { peak: 2e-3, width: 128 } as const;

/**
 * Peers on a fast connection send `kMax` values per chunk. Beyond some 50 million parameters they send fewer, down to `init`'s
 * k, so that a delta has `values`, about 8 MB: every peer downloads and decodes all deltas, and keeps their undo records.
 * A host uploads them to each volunteer, so a public run has `pooledValues`, about 2 MB. Above `pooledKMax`
 * slow volunteers' languages are learned worse.
 */
export const density = { kMax: 1_024, values: 12.5e6, pooledValues: 1.9e6, pooledKMax: 256 } as const;

/** With early stopping the learning rate reaches its floor after so many tokens of one peer per parameter (Hoffmann et al. 2022). */
export const tokensPerParameter = 20;

/**
 * Peers with unlike text drift apart with each step that lacks the others' last deltas, so rounds are short and overlap by
 * a single step. Shorter ones lose more time to consensus than they gain.
 */
export const pretraining = {
  name: 'language model',
  steps: 6,
  overlap: 1,
  adamw: { kind: 'adamw', beta1: 0.8, beta2: 0.99, epsilon: 1e-8 },
  delta: { feedback: 0.9, ahead: 0, momentsEvery: 32 },
} as const;
