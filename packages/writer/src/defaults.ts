/** Tokens of a prompt that are read in one go: others in this process wait so long. */
export const readAtOnceMax = 128;

/** Room in the KV cache behind a prompt: a short answer then needs no copy of it. */
export const spareTokens = 128;

/** Texts that are read together; each needs memory for what is kept of it. */
export const promptsMax = 64;

/** Texts at which writing ends, and their characters. */
export const stopsMax = 16;
export const stopCharactersMax = 1_024;
