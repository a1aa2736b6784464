/** R601, R602: Whether each run of a chain follows from the one before, as far as that one's ledger is at hand. */
import { type Cid, genesisHeightOf, originOf, type PeerId, type RunConfig } from '@murmuration/base';
import { type LedgerSource, type LedgerVerdict, verifyLedger } from '@murmuration/peer';
import {
  createWalk,
  type Fork,
  genesisState,
  hasQuorum,
  isAuthentic,
  isSameSuccession,
  type LedgerFault,
  signersOf,
  successionIn,
  successionTo,
} from '@murmuration/protocol';
import { hashBytes, verifySignature } from '@murmuration/store';
import { amendmentsOf, type PastAmendment } from './amendment-plan.ts';

export interface VerifiedAmendment extends PastAmendment {
  /** The founders and spare keys with a valid signature. */
  readonly signers: readonly PeerId[];
  /** The run that it ends, whose blocks after `checkpoint` and up to `height` are valid. */
  readonly before: Pick<LedgerVerdict, 'checkpoint' | 'height' | 'replayed'> & { readonly runId: Cid };
  /** False where blocks are missing, so that its parameters or its credit rely on the signatures. */
  readonly matchesLedger: boolean;
}

type AuditOptions = Parameters<typeof verifyLedger>[1];

/** Fills in `kept`, the parameters of the rounds that successors begin with. */
async function audit(source: LedgerSource, kept: Map<number, Cid | undefined>, options: AuditOptions) {
  const walk = createWalk(source, { hash: hashBytes, verify: () => true });
  const keep = ({ height, tensors }: Fork['block']) => kept.has(height) && kept.set(height, tensors);
  keep(walk.tip.block);
  async function* entries() {
    for await (const entry of source.entries()) {
      yield entry;
      walk.take(entry.bytes);
      keep(walk.tip.block);
    }
  }
  return { ...(await verifyLedger({ ...source, entries }, options)), tip: walk.tip };
}

function keepsCredit({ members, guests, tokens }: Fork['state'], successor: RunConfig): boolean {
  const credit = new Map([...guests, ...members].map((one) => [one.peer, one.tokens]));
  const state = genesisState(successor);
  return (
    state.tokens === tokens &&
    [...state.members, ...state.guests].every((one) => one.tokens === (credit.get(one.peer) ?? 0))
  );
}

function whyNotFrom(
  before: LedgerSource,
  successor: RunConfig,
  fork?: Fork,
  tensors?: Cid,
): string | undefined {
  const { follows } = successor;
  if (
    follows?.run !== before.runId ||
    follows.origin !== originOf(before) ||
    follows.height <= genesisHeightOf(before.run)
  )
    return 'continues another run';
  if (fork && fork.block.id !== follows.block)
    return `follows block ${follows.block}, but the ledger has ${fork.block.id}`;
  if (tensors && tensors !== follows.tensors)
    return `has the parameters ${follows.tensors}, but the ledger has ${tensors}`;
  return fork && !keepsCredit(fork.state, successor) ? 'has other token counts than the ledger' : undefined;
}

/** The valid amendments before the first fault. */
export async function verifyAmendments(
  source: LedgerSource,
  options: AuditOptions,
): Promise<{ readonly amendments: readonly VerifiedAmendment[]; readonly fault?: LedgerFault }> {
  const runs = [...(source.chain?.earlier ?? []), source];
  const successions = source.chain?.successions.flatMap((notice) => successionIn(notice) ?? []) ?? [];
  const amendments: VerifiedAmendment[] = [];
  const invalid = (height: number, problem: string) => ({
    amendments,
    fault: { height, reason: `the amendment ${problem}` },
  });
  const lost = runs[0]?.run.follows;
  if (lost) return invalid(lost.height, `continues run ${lost.run}, whose settings are missing or damaged`);
  const plans = amendmentsOf(runs);
  const kept = new Map<number, Cid | undefined>(
    plans.map(({ back, round }) => [back ?? round - 1, undefined]),
  );
  for (const [at, plan] of plans.entries()) {
    const [before, { run: successor }] = runs.slice(at) as [LedgerSource, LedgerSource];
    const { run, runId } = before;
    const { fault, checkpoint, replayed, tip } = await audit(before, kept, options);
    if (fault) return { amendments, fault };
    const terms = successionTo(runId, successor);
    const signed = successions.find(
      (each) =>
        isSameSuccession(each, terms) &&
        hasQuorum(each, run) &&
        isAuthentic('succession', each, { run, verify: verifySignature }),
    );
    if (!signed) return invalid(plan.round, 'lacks the signatures of a quorum of founders');
    const fork = tip.block.height === terms.height ? tip : undefined;
    const tensors = kept.get(plan.back ?? terms.height);
    const fixed = plan.changes.find(({ follow }) => follow === 'never');
    const problem = fixed ? `changes ${fixed.setting}` : whyNotFrom(before, successor, fork, tensors);
    if (problem) return invalid(plan.round, problem);
    amendments.push({
      ...plan,
      signers: signersOf(signed),
      before: { runId, checkpoint, height: tip.block.height, replayed },
      matchesLedger: Boolean(fork && tensors),
    });
  }
  return { amendments };
}
