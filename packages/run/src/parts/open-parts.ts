import type * as operations from './operations.ts';

/** The functions for models with parts, as loaded by `partOperations`. */
export type PartOperations = typeof operations;

/** The functions for a model of a trunk and parts. They load the network and the runtime. */
export const partOperations = (): Promise<PartOperations> => import('./operations.ts');
