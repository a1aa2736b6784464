/**
 * Blocks with deltas that the engine can undo, and so that a replica applies ahead of finality: twice the depth at which
 * proposals carry nothing. Empty blocks cost nothing and are not counted: a long stall of finality makes many.
 */
export const undoMax = 16;
