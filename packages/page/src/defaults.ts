import { minute, second } from '@murmuration/base';

/** Where the page is, so that a bookmark finds it again. */
export const portDefault = 7_645;
/** Several peers of a machine have their pages one after the other. */
export const portsTried = 100;
/** The folder is looked into this often while somebody watches. */
export const lookEveryMs: number = 1 * second;
/** And so soon after a round was certified: asking for the newest round takes some 20 µs. */
export const newsEveryMs = 20;
/** Small models have many rounds a second, and nobody reads them that fast. */
export const restMs = 250;
/** A chart has no more columns: of a longer past a viewer hears so many rounds and measurements, besides the newest ones. */
export const roundsShownMax = 1_500;
export const measuredShownMax = 500;
/** People who watch at once; a public page is for a class or a newsroom. */
export const viewersMax = 200;
/** Of the home screen: just below the dashboards. */
export const homePortDefault = 7_644;
/** A slow browser starts within this time. */
export const ticketMs: number = 5 * minute;
/** Chosen or unticked paths. Their request has about 1 MB. */
export const pathsMax = 10_000;

/** Of a recording that the dashboard transcribes: half an hour of MP3. */
export const recordingBytesMax = 32 * 2 ** 20;
