/**
 * The voting rules (§5): propose, notarize, skip, finalize. Each function takes the one step that is possible
 * now.
 */

import type { PeerId } from '@murmuration/base';
import { cidOfDigest } from '@murmuration/base';
import type { BlockId } from '../../block.ts';
import { derived } from '../../collections.ts';
import {
  depthMax,
  digestBytes,
  messageBytesMax,
  proposalBytes,
  proposeGraceMs,
  reproposeDelayMs,
  viewTimeoutGrowth,
} from '../../defaults.ts';
import {
  type Announcement,
  type BlockRecord,
  buildRecord,
  encodeList,
  listCid,
} from '../../ledger/block-record.ts';
import { nextState, stateRootOf } from '../../ledger/next-state.ts';
import { encodeChange } from '../../ledger/roster-change.ts';
import { tokensMaxOf, viewTimeoutMaxOf } from '../../size-limits.ts';
import { weightContext } from '../../state.ts';
import { encodeCertificate } from '../../statements/certificate.ts';
import { decodeHeader, encodeHeader, type Header } from '../../statements/header.ts';
import type { Proposal } from '../../statements/statement.ts';
import type { Choice } from '../../statements/vote.ts';
import { executionOf } from '../../weights.ts';
import { examine, isReachable, resultOf } from '../chain/apply-blocks.ts';
import { decide } from '../chain/finality.ts';
import { keepRecord } from '../chain/records.ts';
import { epochIdOf, epochOf, hasDiverged, headOf, type Machine, tipOf } from '../machine.ts';
import { recentStanding } from '../peers/peer-activity.ts';
import { justifiedBase } from '../votes/justified-base.ts';
import { keepProposal, ownProposal, ownVote, signProposal, signVote } from '../votes/own-signatures.ts';
import type { ViewSlot } from '../votes/state.ts';
import { viewEndsAt } from '../votes/view-patience.ts';
import {
  addCertificate,
  baseOfView,
  countVote,
  isActive,
  keepProposed,
  proposerOfView,
  startView,
} from '../votes/views.ts';
import { mayVote } from '../votes/vote-key.ts';
import { wantList } from '../work/blobs.ts';
import { seatsAfterStop } from '../work/clean-stop.ts';
import { keepPlan } from '../work/plan.ts';
import { includable, isWidelyHeld, selectForBlock } from '../work/pool.ts';
import type { Plan } from '../work/state.ts';
import { chooseChanges } from '../work/waiting-changes.ts';
import { expectedMembers, isOver, isSilent, isUrgent } from './readiness.ts';

/** Signs a vote, counts it, and takes the certificate in that it may complete. */
export function cast(machine: Machine, choice: Choice, view: number, block: BlockId | undefined): void {
  const { vote, ...signed } = signVote(machine, choice, view, block);
  const certificate = countVote(machine, vote, signed);
  if (!certificate) return;
  if (certificate.choice === 'finalize') decide(machine, certificate);
  else addCertificate(machine, certificate);
}

/** Turns proposals into checked blocks as soon as their parent and their contributions are known. */
export function resolveProposals(machine: Machine): boolean {
  let changed = false;
  for (const slot of machine.votes.views.values())
    if (slot.proposal && !slot.proposal.record && slot.proposal.problem === undefined)
      changed = resolve(machine, slot.proposal) || changed;
  return changed;
}

function resolve(machine: Machine, slot: NonNullable<ViewSlot['proposal']>): boolean {
  const { proposal } = slot;
  const { header } = proposal;
  const known = machine.chain.records.get(proposal.block);
  if (known) {
    slot.record = known;
    return true;
  }
  const parent = machine.chain.records.get(header.parent);
  if (!parent) return false;
  if (header.view !== proposal.view || header.proposer !== proposal.proposer) {
    slot.problem = 'block of another view';
    return false;
  }
  const announcements = announcementsOf(machine, proposal);
  if (!announcements && machine.votes.lists.has(header.list))
    slot.problem = 'block whose contribution list does not match the proposal';
  if (!announcements) return slot.problem !== undefined;
  const built = buildRecord(
    machine.rules,
    parent,
    proposal.block,
    header,
    proposal.headerBytes,
    announcements,
  );
  if (built.record) keepRecord(machine, built.record);
  if (built.record) slot.record = built.record;
  else slot.problem = built.problem;
  return true;
}

function announcementsOf(
  machine: Machine,
  { contributions, header, proposer }: Proposal,
): Announcement[] | undefined {
  const list = machine.votes.lists.get(header.list);
  const found = contributions.map(
    (cid) => machine.work.pool.get(cid) ?? list?.find(({ contribution }) => contribution.cid === cid),
  );
  if (found.every((announcement) => announcement !== undefined)) return found;
  if (!list) wantList(machine, header, proposer);
  return undefined;
}

/** R202: Executes the current proposal and signs notarize for it: at most one block per view, also after a skip. */
export function notarize(machine: Machine): boolean {
  const { view } = machine.votes;
  const slot = machine.votes.views.get(view)?.proposal;
  if (!slot?.record || hasDiverged(machine) || machine.chain.installing) return false;
  const { record, proposal } = slot;
  const base = justifiedBase(machine, proposal, record);
  if (!base || (record !== base && !isReachable(machine, base.block.id))) return false;
  const tooDeep = base.block.height - tipOf(machine).block.height >= depthMax;
  if (tooDeep && record !== base && record.block.contributions.length > 0) return false;
  const tokensMax = tokensMaxOf(machine.rules.run);
  if (record !== base && record.block.contributions.some(({ tokens }) => tokens > tokensMax)) return false;
  const root = examine(machine, record);
  if (
    root !== 'equal' ||
    machine.round.isHeld ||
    !mayVote(machine) ||
    machine.recovery.halted !== 'no' ||
    ownVote(machine, view, 'notarize')
  )
    return false;
  keepProposal(machine, view);
  cast(machine, 'notarize', view, record.block.id);
  return true;
}

/** R204: Signs finalize for every view that was notarized, unless it was skipped or our root is another. */
export function finalize(machine: Machine): boolean {
  if (!mayVote(machine) || machine.recovery.halted === 'all') return false;
  for (const [view, { notarized }] of machine.votes.views) {
    if (!notarized?.block || ownVote(machine, view, 'skip') || ownVote(machine, view, 'finalize')) continue;
    if (machine.chain.records.get(notarized.block)?.root === 'different') continue;
    cast(machine, 'finalize', view, notarized.block);
    return true;
  }
  return false;
}

/** Whether this voter may propose or skip: the round is ready, and neither the run's end nor a recovery stops it. */
const isRoundOpen = (machine: Machine): boolean =>
  machine.round.readyAt !== undefined &&
  !isOver(machine) &&
  mayVote(machine) &&
  machine.recovery.halted === 'no';

/** R203: When the view's time is over: signs skip, unless finalize was signed, even after notarizing. */
export function skip(machine: Machine): boolean {
  const { view } = machine.votes;
  if (!isRoundOpen(machine)) return false;
  if (machine.votes.viewDeadline === undefined) {
    startView(machine, timeoutOf(machine));
  }
  if (machine.now < (viewEndsAt(machine) ?? Number.POSITIVE_INFINITY)) return false;
  if (ownVote(machine, view, 'skip') || ownVote(machine, view, 'finalize')) return false;
  cast(machine, 'skip', view, undefined);
  return true;
}

/**
 * No time for a proposer that has been silent, has contradicted itself or misses a hand-over; otherwise more with every
 * view since the last final block.
 */
function timeoutOf(machine: Machine): number {
  const proposer = proposerOfView(machine);
  const isGone =
    !isActive(machine, proposer) || isSilent(machine, proposer) || machine.votes.evidence.has(proposer);
  const isMissing = !recentStanding(machine, proposer) && seatsAfterStop(machine) !== undefined;
  if ((isGone || isMissing) && proposer !== machine.init.self) return 0;
  const grown =
    machine.rules.run.round.viewTimeoutMs *
    // biome-ignore lint/plugin: a local timer
    viewTimeoutGrowth ** Math.min(64, machine.votes.view - machine.votes.floor - 1);
  return Math.min(viewTimeoutMaxOf(machine.rules.run), grown);
}

/** Whether every contribution that we waited for is held by a quorum, so that waiting longer brings nothing. */
const isComplete: (machine: Machine) => boolean = derived(
  (machine) => [
    includable(machine),
    expectedMembers(machine),
    tipOf(machine),
    machine.peers.standings.revision,
  ],
  (machine) => {
    const expected = new Set(expectedMembers(machine));
    return includable(machine).every(
      (entry) => !expected.has(entry.contribution.author) || isWidelyHeld(machine, entry),
    );
  },
);

/** When a ready proposer stops waiting for others' holdings, or for the finalization that makes a proposal needless. */
export const proposeAt = (machine: Machine): number =>
  (machine.round.readyAt ?? machine.now) + (isUrgent(machine) ? reproposeDelayMs : proposeGraceMs);

/** Chooses what we would propose on the head. Members that do not propose execute it ahead: it is likely the same. */
function planRound(machine: Machine, mine: boolean): Plan | undefined {
  const head = headOf(machine);
  const { plan } = machine.work;
  if (plan && plan.parent === head.block.id && (!mine || plan.view === machine.votes.view)) return plan;
  const due = machine.now >= proposeAt(machine);
  if (isUrgent(machine) ? !due : !isComplete(machine) && !(mine && due)) return undefined;
  const announcements = isUrgent(machine) ? [] : selectForBlock(machine);
  if (announcements.length === 0 && !isUrgent(machine)) return undefined;
  const context = weightContext(machine.rules.run, head.state);
  const contributions = announcements.map(({ contribution }) => contribution);
  const execution = executionOf(context, head.block.id, head.block.height + 1, contributions);
  keepPlan(machine, { parent: head.block.id, view: machine.votes.view, announcements, execution });
  return machine.work.plan;
}

/** R201: Prepares the round's block, and proposes it when it is our turn. Returns whether it did. */
export function propose(machine: Machine): boolean {
  if (!isRoundOpen(machine)) return false;
  const mine = proposerOfView(machine) === machine.init.self && !ownProposal(machine, machine.votes.view);
  const slot = machine.votes.views.get(machine.votes.view);
  if (slot?.proposal || ownVote(machine, machine.votes.view, 'notarize')) return false;
  const base = baseOfView(machine);
  const head = headOf(machine);
  if (!base || base.record !== head) return false;
  if (head.terminal && head !== tipOf(machine)) {
    if (!mine || machine.now < proposeAt(machine)) return false;
    publish(machine, base.after, { again: head });
    return true;
  }
  const plan = planRound(machine, mine);
  if (!plan) return false;
  const tensors =
    plan.announcements.length === 0 ? head.block.tensors : resultOf(machine, plan.execution)?.tensors;
  if (!mine || !tensors) return false;
  const list = encodeList(plan.announcements);
  const taken = proposalBytes + plan.announcements.length * digestBytes;
  const contributions = plan.announcements.map(({ contribution }) => contribution);
  const changes = chooseChanges(machine, messageBytesMax - taken, contributions);
  const state = nextState(machine.rules.run, head.state, head.block.height + 1, contributions, changes);
  const header: Header = {
    run: machine.rules.runDigest,
    epoch: epochOf(machine),
    view: machine.votes.view,
    height: head.block.height + 1,
    parent: head.block.id,
    proposer: machine.init.self,
    list: listCid(list, machine.rules.hash),
    listBytes: list.length,
    tensors,
    root: stateRootOf(tensors, state, machine.rules.hash),
    changes: changes.map(encodeChange),
  };
  publish(machine, base.after, { header, announcements: plan.announcements, list });
  return true;
}

/** Signs and sends a proposal: a new block, or one again. The skips that justify it go before it. */
export function publish(
  machine: Machine,
  after: number,
  what:
    | { readonly header: Header; readonly announcements: readonly Announcement[]; readonly list: Uint8Array }
    | { readonly again: BlockRecord },
): void {
  const fresh = 'again' in what ? undefined : what;
  const { announcements } = 'again' in what ? what.again : what;
  const list = fresh?.list ?? encodeList(announcements);
  const headerBytes = 'again' in what ? what.again.headerBytes : encodeHeader(what.header);
  for (let view = after; view < machine.votes.view; view++) {
    const { notarized, skipped } = machine.votes.views.get(view) ?? {};
    const proof = view === after ? (machine.votes.view - after > 1 ? notarized : undefined) : skipped;
    if (proof) machine.out.statements.push(encodeCertificate(machine.rules.runDigest, proof));
  }
  const unsigned = {
    ...epochIdOf(machine),
    view: machine.votes.view,
    after,
    block: cidOfDigest(machine.rules.hash(headerBytes), 'dag-cbor'),
    headerBytes,
    contributions: announcements.map(({ contribution }) => contribution.cid),
    proposer: machine.init.self as PeerId,
  };
  const bytes = signProposal(machine, unsigned, list);
  const header = fresh?.header ?? decodeHeader(headerBytes);
  if (fresh) machine.out.serve.push({ kind: 'serve', blob: header.list, bytes: list });
  keepProposed(machine, { ...unsigned, header }, bytes);
}
