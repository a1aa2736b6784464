/** Where a run stands in its chain of amendments. */
import type { Cid } from './digest.ts';
import type { RunConfig } from './run-schema.ts';

type Follower = Pick<RunConfig, 'follows'>;

/** The height of the genesis block. No ledger entry has it. */
export const genesisHeightOf = ({ follows }: Follower): number => follows?.height ?? 0;

/** The id of the chain's first run. It names the network. */
export const originOf = ({ run, runId }: { readonly run: Follower; readonly runId: Cid }): Cid =>
  run.follows?.origin ?? runId;

/** Rounds that do not count for the learning rate's schedule or the privacy budget's plan. */
export const skippedRoundsOf = ({ follows }: Follower): number => follows?.skipped ?? 0;
