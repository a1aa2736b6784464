import { genesisHeightOf, type PeerId, type RunConfig } from '@murmuration/base';
import type { LedgerSource } from '@murmuration/peer';
import {
  type AuditedBlock,
  type AuditedChange,
  type AuditedOpening,
  type Block,
  type BlockId,
  createAudit,
  nameResults,
} from '@murmuration/protocol';
import { hashBytes } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { amendmentsOf, type PastAmendment } from './amendment-plan.ts';
import { type ContributionLine, contributionsOf, type PeerSummary, Summary } from './contributions.ts';
import { evaluationsIn } from './evaluations-in.ts';
import type { EvaluatedRound, ReleasedRound } from './evaluations-of.ts';

/** The options of `readLog`. */
export interface LogOptions {
  /** The data directory. The peer may be running. */
  readonly directory: string;
  /** Selects the rounds `from` to `to`; `last` keeps only that number of final rounds. All by default. */
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  readonly last?: number | undefined;
  /** Filters by peer id or id suffix. */
  readonly peer?: string | undefined;
  /** Called with each chosen round, in their order. */
  onRound?(round: LogRound, run: RunConfig): void;
  /** Called between them with each amendment, which has a round number of its own. */
  onAmendment?(amendment: PastAmendment): void;
  /** Called with each block that was read before them, and the newest one there is. */
  onProgress?(height: number, newest: number | undefined): void;
}

/** One certified round: who took part, and what it changed. */
export interface LogRound extends Pick<Block, 'height' | 'epoch' | 'view' | 'proposer'> {
  readonly block: BlockId;
  /** Hex. */
  readonly stateRoot: string;
  readonly signers: AuditedBlock['signers'];
  readonly contributions: readonly ContributionLine[];
  readonly changes: readonly AuditedChange[];
  /** The recovery statement that reopened the run in this round. */
  readonly opening: AuditedOpening | undefined;
  /** Evaluation results for earlier rounds that were agreed in this one; absent if none. */
  readonly evaluated?: readonly EvaluatedRound[];
  /** Whether founders release the state after this round; absent where none does. */
  readonly release?: ReleasedRound;
  /** A later amendment has removed its work from the model. Its credit stays. */
  readonly rolledBack?: true;
  /** The membership for the next round. */
  readonly next: {
    readonly epoch: number;
    readonly members: readonly PeerId[];
    readonly voters: readonly PeerId[];
  };
}

/** The result of `readLog`: each peer's totals over the selected rounds. */
export interface Log {
  readonly run: RunConfig;
  /** Certified rounds in the folder. */
  readonly rounds: number;
  /** Present if the folder lacks chosen rounds: it has none up to this one, except of earlier runs. */
  readonly missingUpTo?: number;
  /** Each peer's totals over the selected rounds, largest contributor first. */
  readonly peers: readonly PeerSummary[];
}

type Told = Pick<LogRound, 'evaluated' | 'release'>;

function evaluatedWith(
  run: RunConfig,
  { block, results }: AuditedBlock,
  releases: readonly ReleasedRound[],
): Told {
  const release = releases.find(({ round }) => round === block.height);
  const evaluated = results.map(({ height, values }) => ({
    round: height,
    results: nameResults(run, values),
  }));
  return { ...(evaluated.length > 0 && { evaluated }), ...(release && { release }) };
}

function roundOf(audited: AuditedBlock, told: Told, isOf: (peer: PeerId) => boolean): LogRound | undefined {
  const { block, nextEpoch, members, voters, signers } = audited;
  const { id, height, epoch, view, proposer } = block;
  const contributions = contributionsOf(audited).filter(({ author }) => isOf(author));
  const changes = audited.changes.filter(({ peer }) => isOf(peer));
  const opening = audited.opening?.signers.some(isOf) ? audited.opening : undefined;
  if (!isOf(proposer) && !opening && contributions.length === 0 && changes.length === 0) return undefined;
  return {
    height,
    epoch,
    view,
    block: id,
    proposer,
    stateRoot: block.stateRoot.toHex(),
    signers,
    contributions,
    changes,
    opening,
    ...told,
    next: { epoch: nextEpoch, members, voters },
  };
}

/** Returns the heights before the first block that was read, and of the last. */
async function readBlocks(ledger: LedgerSource, to: number, onBlock: (audited: AuditedBlock) => void) {
  const audit = createAudit(ledger, { hash: hashBytes, verify: () => true });
  const below = audit.final.block.height;
  let reached = below;
  for await (const { height, bytes } of ledger.entries()) {
    if (height > to) break;
    const { audited, fault } = audit.take(bytes);
    if (!audited)
      throw new RunError(`Ledger block ${fault.height} is invalid: ${fault.reason}.`, {
        code: 'bad-ledger',
        ...fault,
      });
    onBlock(audited);
    reached = height;
  }
  return { below, reached };
}

/**
 * Reads each round's contributions and membership changes from the ledger. Unlike `verify`, it trusts the data
 * directory. Throws `RunError` `bad-ledger` for an invalid block.
 */
export async function readLog(options: LogOptions): Promise<Log> {
  const { directory, peer, last, onRound, onProgress } = options;
  const { openLedgerNear } = await import('@murmuration/peer');
  const firstOf = (newest: number): number =>
    Math.max(options.from ?? 1, last === undefined ? 1 : Math.min(options.to ?? newest, newest) - last + 1);
  const source = await openLedgerNear(directory, (newest) => firstOf(newest) - 1);
  try {
    const { height: newest = 0 } = source;
    const to =
      last === undefined ? (options.to ?? Number.POSITIVE_INFINITY) : Math.min(options.to ?? newest, newest);
    const from = firstOf(newest);
    const isOf = (one: PeerId): boolean => peer === undefined || one.endsWith(peer);
    const releases = (await evaluationsIn(directory))?.releases ?? [];
    const ledgers = [...(source.chain?.earlier ?? []), source];
    const amendments = amendmentsOf(ledgers);
    const summary = new Summary();
    let missingUpTo: number | undefined;
    const lacks = (after: number, upTo: number): void => {
      if (upTo > after && upTo >= from && after < to) missingUpTo = upTo;
    };
    const show = (audited: AuditedBlock, run: RunConfig): void => {
      const { height } = audited.block;
      if (height < from) {
        onProgress?.(height, source.height);
        return;
      }
      summary.add(audited);
      const round = roundOf(audited, evaluatedWith(run, audited, releases), isOf);
      const isUndone = amendments.some((one) => height > (one.back ?? height) && height < one.round);
      if (round) onRound?.(isUndone ? { ...round, rolledBack: true } : round, run);
    };
    for (const [at, ledger] of ledgers.entries()) {
      const { run, height: end = 0 } = ledger;
      const [genesis, amendment] = [genesisHeightOf(run), amendments[at - 1]];
      if (genesis > to || end < from) continue;
      if (amendment && genesis >= from) options.onAmendment?.(amendment);
      const { below, reached } = await readBlocks(ledger, to, (audited) => show(audited, run));
      lacks(genesis, below);
      lacks(reached, end);
    }
    return {
      run: source.run,
      rounds: newest,
      ...(missingUpTo && { missingUpTo }),
      peers: summary.peers().filter((one) => isOf(one.peer)),
    };
  } finally {
    await source.close();
  }
}
