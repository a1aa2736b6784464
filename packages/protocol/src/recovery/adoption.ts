/**
 * The regular epoch while a recovery has the engine. Its machine still counts votes, skips views and finalizes what was
 * notarized, and it may propose and notarize blocks without contributions, which need no engine. One kind of them, the
 * adoption, has the recovery's newest final block as its parent: once it is final, by the ordinary rules of the epoch,
 * everything in the recovery is regular. Where the epoch has a notarized block above the fork, an empty block on that
 * ends the recovery instead. So a regular quorum always finds an end, and never two.
 */

import { adoptionPatienceMs } from '../defaults.ts';
import { type BlockRecord, encodeList, isAdoption, isSameBlock, listCid } from '../ledger/block-record.ts';
import { nextState, stateRootOf } from '../ledger/next-state.ts';
import { epochOf, type Machine, tipOf } from '../machine/machine.ts';
import { cast, proposeAt, publish } from '../machine/rounds/propose-and-vote.ts';
import { beReady, isOver } from '../machine/rounds/readiness.ts';
import { justifiedBase } from '../machine/votes/justified-base.ts';
import { keepProposal, ownProposal, ownVote } from '../machine/votes/own-signatures.ts';
import { baseOfView, proposerOfView, stopView } from '../machine/votes/views.ts';
import { mayVote } from '../machine/votes/vote-key.ts';
import { quorumOf } from '../roster.ts';
import { openEpoch } from '../state.ts';
import type { Header } from '../statements/header.ts';
import { hasQuorum, isAtFork } from './collect-survivors.ts';
import { type Dormancy, writable } from './state.ts';

/**
 * R441: The views of the regular epoch run while a quorum of it is there, until another block above the fork is final
 * or the founders reopened: then the engine is on its way back, and more empty blocks would only use up rounds. Returns
 * whether that changed.
 */
export function noticeQuorum(machine: Machine): boolean {
  const { dormant } = writable(machine);
  if (!dormant) return false;
  const isThere = hasQuorum(machine) && isAtFork(machine, dormant.opening);
  if (isThere === (dormant.quorumSince !== undefined)) return false;
  dormant.quorumSince = isThere ? machine.now : undefined;
  beReady(machine, dormant.quorumSince);
  stopView(machine);
  return true;
}

const isPatienceOver = (machine: Machine): boolean =>
  machine.now >= (machine.recovery.dormant?.quorumSince ?? machine.now) + adoptionPatienceMs;

/**
 * Whether an adoption takes all that the recovery made, or an empty block on the fork loses nothing of it: who votes in
 * it knows, the others follow them.
 */
function agrees(machine: Machine, record: BlockRecord): boolean {
  const { adoptable, isCalm, opening } = machine.recovery.dormant as Dormancy;
  const { listed } = opening;
  const patient = !isPatienceOver(machine);
  if (listed.includes(machine.init.self))
    return isSameBlock(adoptable, record.parent) && (isCalm || !patient);
  const votes = machine.votes.views.get(machine.votes.view)?.notarize;
  const agreed = listed.filter((peer) => votes?.get(peer)?.block === record.block.id);
  return !patient || agreed.length >= quorumOf('crash', listed.length);
}

/** R442: Signs notarize for a block without contributions. */
export function notarizeEmpty(machine: Machine): boolean {
  const { view } = machine.votes;
  const slot = machine.votes.views.get(view)?.proposal;
  if (!machine.recovery.dormant || !slot?.record || machine.round.readyAt === undefined) return false;
  if (!mayVote(machine) || ownVote(machine, view, 'notarize')) return false;
  const { record, proposal } = slot;
  const base = justifiedBase(machine, proposal, record);
  if (!base) return false;
  const isAgain = isSameBlock(base, record);
  if (!isAgain && record.block.contributions.length > 0) return false;
  const endsIt = isAdoption(record) || isSameBlock(base, tipOf(machine));
  if (!isAgain && endsIt && !agrees(machine, record)) return false;
  keepProposal(machine, view);
  cast(machine, 'notarize', view, record.block.id);
  return true;
}

/** Proposes the adoption, or an empty block on what the epoch has notarized above the fork. */
export function proposeEmpty(machine: Machine): boolean {
  const { dormant } = machine.recovery;
  const { view } = machine.votes;
  if (!dormant || machine.round.readyAt === undefined || isOver(machine) || !mayVote(machine)) return false;
  if (proposerOfView(machine) !== machine.init.self || ownProposal(machine, view)) return false;
  if (machine.votes.views.get(view)?.proposal || ownVote(machine, view, 'notarize')) return false;
  const base = baseOfView(machine);
  if (!base || machine.now < proposeAt(machine)) return false;
  const isTip = isSameBlock(base.record, tipOf(machine));
  if (base.record.terminal && !isTip) {
    publish(machine, base.after, { again: base.record });
    return true;
  }
  const adopts = isTip && dormant.adoptable.block.height > base.record.block.height;
  if (adopts && !dormant.isCalm && !isPatienceOver(machine)) return false;
  const fresh = emptyBlock(machine, adopts ? dormant.adoptable : base.record, adopts);
  publish(machine, base.after, fresh);
  return true;
}

function emptyBlock(machine: Machine, parent: BlockRecord, adopts: boolean) {
  const { run, runDigest, hash } = machine.rules;
  const list = encodeList([]);
  const height = parent.block.height + 1;
  const after = nextState(run, parent.state, height, [], []);
  const state = adopts ? openEpoch(run, { ...after, epoch: parent.state.epoch + 1 }) : after;
  const { tensors } = parent.block;
  const header: Header = {
    run: runDigest,
    epoch: epochOf(machine),
    view: machine.votes.view,
    height,
    parent: parent.block.id,
    proposer: machine.init.self,
    list: listCid(list, hash),
    listBytes: list.length,
    tensors,
    root: stateRootOf(tensors, state, hash),
    changes: [],
  };
  return { header, announcements: [], list };
}

/** Whether we notarized an adoption of whose view nobody knows the outcome yet. */
export const awaitsAdoption = (machine: Machine): boolean =>
  [...machine.votes.views].some(
    ([view, { proposal, skipped }]) =>
      !skipped &&
      proposal?.record !== undefined &&
      isAdoption(proposal.record) &&
      ownVote(machine, view, 'notarize') !== undefined,
  );
