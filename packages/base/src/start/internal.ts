/** What the command needs before it knows what to do, without the schemas and codecs that the index loads. */
export { FactError } from '../errors.ts';
export { thisRelease } from '../version.ts';
