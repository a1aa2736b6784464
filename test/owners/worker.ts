/** A process that runs the sequences that it receives. Its argument names a mutant. */
import { breakBuild, ownerMutants } from './mutants.ts';
import type { Sequence } from './sequence.ts';

process.on('disconnect', () => process.exit());
const mutant = ownerMutants.find(({ name }) => name === process.argv[2]);
if (mutant) breakBuild(mutant);
const { runSequence } = await import('./run-sequence.ts');
process.on('message', async (sequence: Sequence) => process.send?.(await runSequence(sequence)));
