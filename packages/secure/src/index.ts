/** Secure aggregation: sums over a fixed list of sites, of which nobody sees one site's part. */
export { sitesMax, sitesMin, statementBytesMax, sumsMax, valuesMax } from './defaults.ts';
export { SecureError } from './errors.ts';
export { SecureSums } from './sums/secure-sums.ts';
export { type Consortium, problemOfSites, supersedes } from './sums/statement.ts';
export { openTranscript, type Sum } from './sums/transcript.ts';
