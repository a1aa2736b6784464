/** Where programs that expect a model on this machine often look. */
export const portDefault = 8_080;

/** Answers that are written or wait for it. A small model takes seconds for each, and clients give up after minutes. */
export const answersMax = 32;
/** OpenAI's clients come back after so long when they were sent away. */
export const retrySeconds = 5;

/** Choices of one request, as many as OpenAI allows. */
export const choicesMax = 128;
/** Choices in one call of the writer. Their seeds depend on it. */
export const choicesTogether = 8;

/** What OpenAI's interface takes where a request says nothing. */
export const temperatureDefault = 1;
export const completionTokensDefault = 16;
export const temperatureMax = 2;
export const penaltyMax = 2;
export const topLogprobsMax = 20;
/** Stands for −∞, which JSON lacks, as in OpenAI's API. */
export const logprobMin = -9_999;
/** OpenAI takes 4; editors that complete code send more. */
export const stopsMax = 16;

/** Levels of JSON. Schemas of tools have about ten; some thousands overflow the stack. */
export const nestingMax = 128;

/** A value in an error message. */
export const quotedCharactersMax = 60;

/** Of a recording. OpenAI takes 25 MB; this is ten minutes of WAV from a CD, or hours of MP3. */
export const uploadBytesMax = 128 * 2 ** 20;
