/** All broken builds: the simulator's own, of what stands around the replica, and those of the replica and its loop. */
import { mutantCases } from '@murmuration/simulator';
import { loopMutants } from './loop-mutants.ts';
import type { Mutant } from './mutant.ts';
import { poolMutants } from './pool-mutants.ts';
import { protocolMutants } from './protocol-mutants.ts';

export const mutants: readonly Mutant[] = [
  ...mutantCases.map(({ mutant, plan }) => ({ ...mutant, plan, replacements: [] })),
  ...protocolMutants,
  ...loopMutants,
  ...poolMutants,
];
