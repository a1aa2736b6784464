/** The length of a personal model's fine-tuning, whatever the size of the data, and how often it is validated. */
export const personalSteps = { min: 8, max: 200, warmup: 2, validations: 4, patience: 2 } as const;
