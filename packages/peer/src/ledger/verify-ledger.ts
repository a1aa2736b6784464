import type { PeerId } from '@murmuration/base';
import {
  type AuditedBlock,
  type AuditedOpening,
  baseOf,
  createAudit,
  EpochChain,
  genesisState,
  type LedgerFault,
  ProtocolError,
} from '@murmuration/protocol';
import { hashBytes, verifySignature } from '@murmuration/store';
import { toString as textOf } from 'uint8arrays/to-string';
import { auditAhead, openingsMax, replayParametersMax } from '../defaults.ts';
import type { LedgerSource } from './ledger-source.ts';
import { createReplay, type ReplayedRange } from './replay.ts';

/** The progress of ledger verification. */
export interface AuditProgress {
  readonly height: number;
  readonly rounds: number;
}

/** The result of verifying a ledger. */
export interface LedgerVerdict {
  /** The first invalid block, if any. */
  readonly fault: LedgerFault | undefined;
  /** The height of the trusted block or latest amendment at which the ledger begins; 0 for a complete ledger. */
  readonly checkpoint: number;
  /** Of a pruned ledger, whose first block is proven rather than trusted: the ends of epochs that lead to it. */
  readonly provenEpochs?: number;
  /** The last valid certified block; the following fields describe the state after it. */
  readonly height: number;
  readonly stateRoot: string;
  readonly epoch: number;
  readonly members: readonly PeerId[];
  readonly tokens: number;
  /** The latest recovery statements; trusting the blocks after one by founders means trusting those founders. */
  readonly openings: readonly AuditedOpening[];
  /** Blocks after it that no certificate covers yet. */
  readonly uncovered: number;
  /** Blocks whose parameters were computed from their deltas; those of all others rest on certificates alone. */
  readonly replayed: readonly ReplayedRange[];
}

type Settled = Pick<LedgerVerdict, 'height' | 'epoch' | 'members' | 'tokens'> & {
  readonly stateRoot: Uint8Array;
};

const settledBy = ({ block, nextEpoch, members, tokens }: AuditedBlock): Settled => ({
  height: block.height,
  stateRoot: block.stateRoot,
  epoch: nextEpoch,
  members,
  tokens,
});

/** How many ends of epochs prove the base, or what is wrong with them. */
function proveBase({ run, runId, base, epochs }: LedgerSource): number | string | undefined {
  if (!base || !epochs) return undefined;
  const chain = new EpochChain({ run, runId }, { hash: hashBytes, verify: verifySignature });
  const { entries, state } = baseOf({ run, runId }, base, hashBytes);
  let count = 0;
  try {
    for (const step of epochs()) {
      chain.pass(step);
      count++;
    }
    chain.open(entries, state);
    return count;
  } catch (error) {
    if (error instanceof ProtocolError) return error.message;
    throw error;
  }
}

/**
 * Verifies a ledger from its first block: structure, signatures, certificates, membership changes and, where deltas
 * are available, the parameters.
 */
export async function verifyLedger(
  source: LedgerSource,
  options: { readonly replay?: boolean; onProgress?(progress: AuditProgress): void } = {},
): Promise<LedgerVerdict> {
  const { run, runId, base } = source;
  const audit = createAudit({ run, runId, base }, { hash: hashBytes, verify: verifySignature });
  const { block: begin, tokens } = audit.final;
  const replay =
    options.replay === false || run.initial.parameters > replayParametersMax
      ? undefined
      : await createReplay(source, base || run.follows ? begin : undefined);
  let settled: Settled = {
    height: begin.height,
    stateRoot: begin.stateRoot,
    epoch: begin.epoch,
    members: base ? [] : run.follows ? genesisState(run).members.map(({ peer }) => peer) : run.founders,
    tokens,
  };
  let height = begin.height;
  const proven = proveBase(source);
  const openings: AuditedOpening[] = [];
  const verdict = (fault: LedgerFault | undefined): LedgerVerdict => ({
    ...settled,
    checkpoint: begin.height,
    ...(typeof proven === 'number' && { provenEpochs: proven }),
    openings,
    fault,
    stateRoot: textOf(settled.stateRoot, 'base16'),
    uncovered: height - settled.height,
    replayed: typeof replay === 'object' ? replay.ranges : [],
  });
  if (typeof proven === 'string') return verdict({ height: begin.height, reason: proven });
  if (typeof replay === 'string') return verdict({ height: 0, reason: replay });
  const ahead: AuditedBlock[] = [];
  const followOne = async (): Promise<LedgerFault | undefined> => {
    const audited = ahead.shift() as AuditedBlock;
    const reason = await replay?.follow(audited.block);
    if (reason) return { height: audited.block.height, reason };
    height = audited.block.height;
    if (audited.opening) openings.push(audited.opening);
    if (openings.length > openingsMax) openings.shift();
    if (audited.isFinal) settled = settledBy(audited);
    options.onProgress?.({ height, rounds: audit.final.rounds });
    return undefined;
  };
  const followAll = async (): Promise<LedgerFault | undefined> => {
    let found: LedgerFault | undefined;
    while (!found && ahead.length > 0) found = await followOne();
    return found;
  };
  for await (const { bytes } of source.entries()) {
    const { audited, fault } = audit.take(bytes);
    if (!audited) return verdict((await followAll()) ?? fault);
    replay?.expect(audited.block);
    ahead.push(audited);
    const found = ahead.length > auditAhead ? await followOne() : undefined;
    if (found) return verdict(found);
  }
  return verdict(await followAll());
}
