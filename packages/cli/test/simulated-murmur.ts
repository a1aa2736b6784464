import { inWorld } from '../../../test/virtual-test.ts';
import { type Exit, runMurmur as runProcess } from './murmur-process.ts';

/** Runs a command in a simulated world of its own, which saves the start of a process. It sees no real peer or port. */
export const runMurmur = (...args: string[]): Promise<Exit> =>
  inWorld(() => runProcess(...args), { seed: args.map((word) => word.replace(/.*[\\/]/, '')).join() });
