/** Of two sites, each would subtract its own vector from the sum. */
export const sitesMin = 3;
/** Twenty sites that are each online 99 % of the time are all online 82 % of it. */
export const sitesMax = 20;
/** In one run: a usual study has about 25, and the largest plan that fails all its checks fits. */
export const sumsMax = 256;
/** In one vector: 512 KiB. */
export const valuesMax = 65_536;
export const queryBytesMax = 16_384;
export const statementBytesMax: number = 8 * valuesMax + queryBytesMax + 1_024;
/** Each vector ends in 128 masked zero bits, so masks that do not cancel cause an error and not a wrong sum. */
export const checkValues = 2;
/** After a step's gradient: the loss, and how many sites improve and have no privacy budget left. */
export const stepExtras = 3;
/** A site remembers so many sets of keys, and then takes a new key. */
export const chainsPerKeyMax = 1_024;
