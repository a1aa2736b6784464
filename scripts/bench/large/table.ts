import { byKey, type Figures } from '../cells.ts';

export const table = ({ billion = {} }: { readonly billion?: Figures }): string =>
  byKey(billion, [
    ['equalRoots', 'All three engines computed the same θ in each round'],
    ['peerBytesPerParameter', 'Peak memory beyond 400 MB. The two exchange files add 8.', 1],
    ['observerBytesPerParameter', 'The same', 1],
    ['onDiskPeakGB', 'Peak memory with θ on disk', 2],
    ['writtenMBPerRound', 'By the engine. The peer stores the deltas, 17 MB each.', 2],
    ['roundCpuSeconds', 'Processor time of a round, on all threads', 1],
    ['observerCpuSeconds', 'The same', 1],
    ['trainerWaitsSeconds', "Per round, between the trainer's replies and its next requests", 1],
  ]);
