import type { RunModel } from '@murmuration/training';

/** The batch size of a graph that takes no other. */
export const fixedBatch = ({ inputs }: RunModel): number | undefined =>
  inputs.map(({ shape }) => shape?.[0]).find((size) => typeof size === 'number');
