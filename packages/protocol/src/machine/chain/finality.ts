/**
 * Finality: which blocks a finalize certificate decides, storing them, opening the next epoch, installing a snapshot.
 */

import { assert } from '@murmuration/base';
import type { LedgerEntry } from '../../block.ts';
import {
  installHoldMs,
  installTimeoutMs,
  longAgo,
  replayAttempts,
  replayMax,
  replayMin,
} from '../../defaults.ts';
import { ancestorAt, type BlockRecord, isSameBlock } from '../../ledger/block-record.ts';
import { encodeEntry } from '../../ledger/entry.ts';
import type { Change } from '../../ledger/roster-change.ts';
import { encodeState } from '../../ledger/state-bytes.ts';
import { endOf, type LedgerState, recentNames } from '../../state.ts';
import type { Certificate } from '../../statements/certificate.ts';
import { type Opening, openingName } from '../../statements/opening.ts';
import { epochOf, isStopped, type Machine, membersOf, needsState, report, tipOf } from '../machine.ts';
import { aheadOf } from '../peers/peer-activity.ts';
import { noticeRival } from '../peers/rival-blocks.ts';
import { forgetEvidence } from '../votes/accusations.ts';
import { noteRekeys } from '../votes/forgotten-votes.ts';
import { openViews } from '../votes/open-views.ts';
import { retainSignatures } from '../votes/own-signatures.ts';
import { awaitBlock, descends } from '../votes/views.ts';
import { failedFetches, isHeld, sweepBlobs } from '../work/blobs.ts';
import { sweepEndings } from '../work/endings.ts';
import { carryExpired, ownIn, settleOwn } from '../work/own-contributions.ts';
import { noteLeft } from '../work/own-requests.ts';
import { sweepPool } from '../work/pool.ts';
import { sweepChanges } from '../work/waiting-changes.ts';
import { undoAll } from './apply-blocks.ts';
import { forgetExecutions, noteSnapshot, resumeFrom } from './repair.ts';
import { writable } from './state.ts';

/** Takes a checked finalize certificate in. Returns whether it decided something. */
export function decide(machine: Machine, certificate: Certificate): boolean {
  const record = certificate.block && machine.chain.records.get(certificate.block);
  const tip = tipOf(machine);
  if (!record || (!isSameBlock(record, tip) && !descends(record, tip))) {
    if (record && !descends(tip, record)) noticeRival(machine, record.block.id);
    const newer = certificate.view > (machine.votes.pendingFinality?.view ?? machine.votes.floor);
    if (newer && !(record && descends(tip, record))) awaitBlock(machine, certificate);
    return false;
  }
  if (isSameBlock(record, tip)) return false;
  record.finality = certificate;
  extendDecided(machine, record, certificate.view);
  return true;
}

/** Whether the block of a finalize certificate that came early is known by now. */
export function decidePending(machine: Machine): boolean {
  const { pendingFinality } = machine.votes;
  if (!pendingFinality?.block || !machine.chain.records.has(pendingFinality.block)) return false;
  awaitBlock(machine, undefined);
  return decide(machine, pendingFinality);
}

/** Everything up to `record` is final; it was certified in `view`. */
export function extendDecided(machine: Machine, record: BlockRecord, view: number): void {
  const epoch = epochOf(machine);
  const tip = tipOf(machine);
  const path: BlockRecord[] = [];
  for (let at: BlockRecord | undefined = record; at && !isSameBlock(at, tip); at = at.parent)
    path.unshift(at);
  assert(path[0]?.block.parent === tip.block.id, 'G1: what is decided continues the final chain');
  writable(machine).decided.push(...path);
  openViews(machine, epoch, view);
}

/** Stores the blocks of a recovery that was adopted, which the engine has applied long since. */
export function settleAdopted(machine: Machine, count: number): void {
  for (let index = 0; index < count; index++)
    settleBlock(machine, writable(machine).decided.shift() as BlockRecord, false);
  sweep(machine);
}

/** R302: Stores final blocks that the engine has applied. Returns whether there were any. */
export function settle(machine: Machine): boolean {
  let changed = false;
  while (machine.chain.decided[0] && isSameBlock(machine.chain.applied[0], machine.chain.decided[0])) {
    const { root } = writable(machine).applied.shift() as BlockRecord;
    assert(root === 'equal', 'G2: what is final here has the root that we have computed');
    settleBlock(machine, writable(machine).decided.shift() as BlockRecord, true);
    changed = true;
  }
  if (changed) sweep(machine);
  return changed;
}

function assertFollows({ chain: { settled } }: Machine, { block }: BlockRecord): void {
  assert(block.height === settled.block.height + 1, 'G8: no final block is left out');
  assert(block.parent === settled.block.id, 'G1: a final block continues the final chain');
  const names = recentNames(settled.state);
  const isNew = block.contributions.every(({ cid, blob }) => !names.has(cid) && !names.has(blob));
  assert(isNew, 'G4: no work is certified twice');
}

function settleBlock(machine: Machine, record: BlockRecord, applied: boolean): void {
  const { block, changes, state, finality, parent } = record;
  assertFollows(machine, record);
  const { opening, state: before } = machine.chain.settled;
  writable(machine).settled = record;
  const bytes = encodeEntry(machine.rules.runDigest, record, finality);
  const { height, contributions, stateRoot } = block;
  const isSnapshot = height % machine.rules.run.snapshotEvery === 0;
  machine.out.rest.push({
    kind: 'settle',
    block,
    entry: { height, bytes },
    applied,
    ...(isSnapshot && { state: encodeState(state) }),
  });
  noteSnapshot(machine, record);
  if (height > machine.chain.reported) {
    writable(machine).reported = height;
    if (parent?.opening?.authority === 'founders' && !opening)
      reportReopened(machine, before, parent.opening);
    report(machine, { kind: 'certified', height, contributions, stateRoot });
    for (const change of changes) reportChange(machine, change, state.epoch, height);
  }
  noteRekeys(machine, record);
  settleOwn(machine);
  if (applied) reportEnd(machine);
}

/** Tells that founders let the run go on by others than the members before: at once, or when the ledger says so. */
export function reportReopened(machine: Machine, { members, epoch }: LedgerState, opening: Opening): void {
  const { listed, height } = opening;
  report(machine, { kind: 'recovery', state: 'reopened', opening: openingName(opening), listed, height });
  for (const { peer } of members)
    if (!listed.includes(peer))
      report(machine, { kind: 'retired', peer, epoch: epoch + 1, reason: 'reopened' });
}

function reportChange(machine: Machine, change: Change, epoch: number, height: number): void {
  const { kind, peer } = change;
  if (kind === 'end') report(machine, { kind: 'end-moved', height, rounds: change.ending.rounds });
  const admits = kind === 'earned' || (kind === 'admit' && change.invitation.role === 'member');
  if (admits) report(machine, { kind: 'admitted', peer, epoch });
  if (kind === 'leave' && peer === machine.init.self) {
    noteLeft(machine);
  }
  if (kind === 'leave' || kind === 'silent') report(machine, { kind: 'retired', peer, epoch, reason: kind });
  if (kind !== 'convict') return;
  report(machine, { kind: 'convicted', peer, epoch });
  if (tipOf(machine).state.convicted.includes(peer)) forgetEvidence(machine, peer);
}

/** Tells when the run is over; founders may let it go on after that. */
export function reportEnd(machine: Machine): void {
  const { block, state } = machine.chain.settled;
  const { height, stateRoot } = block;
  const hasEnded = height >= endOf(machine.rules.run, state).rounds;
  if (hasEnded && !machine.chain.ended) report(machine, { kind: 'ended', height, stateRoot });
  writable(machine).ended = hasEnded;
}

/**
 * Forgets blocks, contributions and blobs that no block to come can refer to. Records stay while the ledger ends with
 * blocks of a recovery: until their adoption is stored, too, a restart may begin at the fork again.
 */
export function sweep(machine: Machine): void {
  const { rules } = machine;
  const { settled } = machine.chain;
  const lowest = settled.block.height - rules.run.lateHeights;
  for (const [id, record] of machine.chain.records) {
    if (record.block.height < lowest) writable(machine).records.delete(id);
    else if (record.block.height > settled.block.height && !descends(record, settled))
      writable(machine).records.delete(id);
  }
  const oldest = ancestorAt(settled, lowest);
  if (oldest && !machine.provisional) oldest.parent = undefined;
  sweepChanges(machine);
  sweepEndings(machine);
  sweepPool(machine);
  sweepBlobs(machine);
  if (settled.fork && !machine.provisional) return;
  retainSignatures(machine);
  machine.out.forget.splice(0, 1, { kind: 'forget', below: settled.block.height + 1 });
}

/** Whether to replay the final blocks up to a snapshot height is more than to download the state there. */
function isLongWay(machine: Machine, height: number): boolean {
  const { decided, settled, stored } = machine.chain;
  if (height === stored.snapshot) return height - settled.block.height > replayMin;
  const before = decided.filter(({ block }) => block.height > stored.replayable && block.height <= height);
  if (before.length <= replayMin || before.length > replayMax) return before.length > replayMax;
  const deltas = before.flatMap(({ block }) => block.contributions);
  const missing = deltas.filter((delta) => !isHeld(machine, delta));
  const stateBytes = 4 * machine.rules.run.initial.parameters;
  const tensors = before.at(-1)?.block.tensors;
  const atHand = (tensors && machine.chain.atHand.get(tensors)) ?? 0;
  return missing.reduce((sum, { blobBytes }) => sum + blobBytes, 0) > stateBytes - atHand;
}

/** Whether what a recovery or we ourselves made of the local parameters demands that each block is applied. */
const mustReplay = (machine: Machine, height: number): boolean =>
  machine.recovery.replays ||
  carryExpired(
    machine,
    machine.chain.decided.filter(({ block }) => block.height <= height),
  );

/** Whether a state is on its way: on a slow line the next ones would never let it arrive. */
function isArriving({ chain: { installing, stored }, now }: Machine): boolean {
  if (!installing) return false;
  if (installing.height === stored.snapshot) return true;
  const { askedAt, arrivedAt = longAgo } = installing;
  return now < Math.max(askedAt + installHoldMs, arrivedAt + installTimeoutMs);
}

/**
 * R323: When too long a way of final blocks lies before us: stores them without applying, up to the newest snapshot
 * height. R365: After a crash, our own snapshot comes first: nobody else may be there.
 */
export function skipToSnapshot(machine: Machine): boolean {
  const { snapshotEvery } = machine.rules.run;
  const { stored, settled } = machine.chain;
  const newest = Math.floor(tipOf(machine).block.height / snapshotEvery) * snapshotEvery;
  const isOwnFirst = stored.snapshot <= newest && stored.snapshot - settled.block.height > replayMin;
  const height = isOwnFirst ? stored.snapshot : newest;
  const stuck = machine.chain.decided[0]?.block.contributions.some(
    (contribution) => failedFetches(machine, contribution) >= replayAttempts,
  );
  const needed = machine.chain.installing !== undefined || needsState(machine) || stuck;
  if (isStopped(machine) || machine.provisional || height <= machine.chain.settled.block.height) return false;
  if (isArriving(machine)) return false;
  if (!needed && (!isLongWay(machine, height) || mustReplay(machine, height))) return false;
  undoAll(machine);
  const own = [...(machine.chain.installing?.own ?? [])];
  while (machine.chain.settled.block.height < height) {
    const record = writable(machine).decided.shift() as BlockRecord;
    const mine = new Set(ownIn(machine, record).map(({ cid }) => cid));
    for (const { contribution, blob, clip } of record.block.execution.inputs)
      if (mine.has(contribution)) own.push({ blob, clip });
    settleBlock(machine, record, false);
  }
  sweep(machine);
  writable(machine).installing = {
    block: machine.chain.settled.block.id,
    height,
    tensors: machine.chain.settled.block.tensors,
    askedAt: longAgo,
    own,
  };
  return true;
}

/** R324: Asks for the snapshot once no more ledger entries are on their way. */
export function askInstall(machine: Machine): void {
  const { installing, supplier } = writable(machine);
  if (!installing || machine.chain.syncing?.isLikely || machine.now < installing.askedAt + installTimeoutMs)
    return;
  const { block, height, tensors, own } = installing;
  const ahead = aheadOf(machine, height);
  // A volunteer is outside gossip, so it knows nobody's height.
  const isVolunteer = machine.rules.run.pools && machine.init.role === 'observer';
  // Nor does a peer on a slow line, which polls the ledger.
  const likely = isVolunteer ? membersOf(machine) : supplier ? [supplier] : [];
  const from = ahead.length > 0 ? ahead : likely;
  // R353: Nor does a restored only member know that of its volunteers and observers.
  const isAlone = membersOf(machine).every((member) => member === machine.init.self);
  if (from.length === 0 && !isAlone && !needsState(machine) && height !== machine.chain.stored.snapshot)
    return;
  installing.askedAt = machine.now;
  machine.out.rest.push({ kind: 'install', block, height, tensors, from, own });
}

/** The engine stands at a snapshot's block; at an older one than ours it goes on by the stored `ledger`. */
export function onInstalled(machine: Machine, block: string, ledger: readonly LedgerEntry[] = []): void {
  if (machine.chain.installing?.block !== block) return;
  if (machine.chain.installing.height < machine.chain.settled.block.height) resumeFrom(machine, ledger);
  writable(machine).installing = undefined;
  writable(machine).stored = { ...machine.chain.stored, snapshot: 0 };
  if (needsState(machine)) forgetExecutions(machine);
  writable(machine).theta = 'sound';
  reportEnd(machine);
}

/** A part of the state that the engine waits for has come. */
export function noteArriving(machine: Machine, block: string): void {
  const { installing } = writable(machine);
  if (installing?.block === block) installing.arrivedAt = machine.now;
}
