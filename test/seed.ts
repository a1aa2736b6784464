/** What tests draw their cases from. Only `npm run test:explore` changes it. */
export const seed: number = Number(process.env.MURMURATION_TEST_SEED ?? 1);

export const isExploring: boolean = process.env.MURMURATION_TEST_SEED !== undefined;
