/** What the command needs before it knows what to do, without the schemas and codecs that the index loads. */
export * from '../errors.ts';
export * from '../version.ts';
