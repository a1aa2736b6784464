/** Smaller counts are suppressed, as is usual in health statistics. */
export const shownPatientsMin = 5;

/** So many patients leave `shownPatientsMin` beyond each quartile. Fewer get no quartiles, and no report. */
export const summarizedPatientsMin: number = 4 * shownPatientsMin;

/** A validation needs so many samples of each outcome to be precise (Collins, Ogundimu & Altman 2016). */
export const preciseSamplesMin = 100;

/** Generated answers, and passages tested for recitation. A share of 64 has a standard error of up to 6 points. */
export const evaluatedExamples = { usual: 64, max: 1_024 } as const;

/** The second half of a shorter sentence is a word or two, which a model can guess. */
export const recitedWordsMin = 5;
