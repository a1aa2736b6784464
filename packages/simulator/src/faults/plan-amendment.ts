/** The operators' part of an amendment, and what the checker demands of the successor's start. */
import {
  encodeCbor,
  genesisHeightOf,
  type RunConfig,
  runDigest,
  runIdOf,
  skippedRoundsOf,
} from '@murmuration/base';
import { deltaLimits } from '@murmuration/delta';
import { type Amendment, type Fork, genesisBlockId, genesisState, successorOf } from '@murmuration/protocol';
import type { SimPeer } from '../peers/peer.ts';
import { type Setting, settingOf } from '../peers/setting.ts';
import { forkAt, sign } from '../ports/amendments.ts';
import { nameParameters } from '../run.ts';
import type { Fault } from '../scenarios/scenario.ts';
import { firstCheckpoint } from '../training/checkpoint.ts';
import { createDeltaReader } from '../training/delta-reader.ts';

type AmendmentFault = Extract<Fault, { kind: 'amendment' }>;

/** Operators wait until their peers are in one run, which has the round to go back to. */
const askAgainMs = 100;
/** R607: In place of the survey of heads, the proposer signs so long after it has asked for a hold. */
const heldMs = 1_500;

function successorSetting(before: Setting, run: RunConfig): Setting {
  const runId = runIdOf(run);
  const { tensors } = run.follows ?? run.initial;
  const stand = { block: genesisBlockId(runId), height: genesisHeightOf(run), tensors };
  return {
    ...before,
    run,
    runId,
    runDigest: runDigest(runId),
    judge: before.judge.forSuccessor(),
    reader: createDeltaReader(runDigest(runId), deltaLimits(run)),
    genesis: firstCheckpoint(stand, before.chain?.parameters.get(tensors) as Float32Array),
  };
}

const creditOf = ({ members, guests }: Fork['state']): string =>
  [...members, ...guests]
    .flatMap(({ peer, tokens }) => (tokens > 0 ? [`${peer} ${tokens}`] : []))
    .sort()
    .join();

function checkStart(before: RunConfig, { run, genesis, judge }: Setting, last: Fork, kept: Fork): void {
  const { height, tensors } = kept.block;
  if (nameParameters(genesis.theta) !== tensors)
    judge.complain(`G2: a successor does not begin with θ of round ${height}`);
  if (run.rounds - genesis.stand.height !== before.rounds - height)
    judge.complain(`G3: a successor does not have the rounds that remained after ${height}`);
  if (creditOf(genesisState(run)) !== creditOf(last.state))
    judge.complain('G4: a successor changes certified tokens');
}

function amendmentOf(
  { newFounders, back }: AmendmentFault,
  { run, runId, ids }: Setting,
  last: Fork,
  kept: Fork,
): Amendment {
  const { follows: _, ...settings } = run;
  const founders = newFounders ? ids.filter((_, index) => newFounders.includes(index)) : run.founders;
  return {
    run: runId,
    since: last.block.height,
    settings: { ...settings, founders, invitationSignatures: 1 },
    rounds: null,
    excluded: [],
    back: back ? { round: back, tensors: kept.block.tensors, skipped: skippedRoundsOf(run) } : null,
    secret: null,
    signatures: [],
  };
}

export function planAmendment(fault: AmendmentFault, first: Setting, peers: readonly SimPeer[]): void {
  const signers = fault.signers.flatMap((index) => peers.filter((peer) => peer.index === index));
  const [proposer] = signers as [SimPeer];
  const attempt = (): void => {
    const setting = settingOf(proposer, first);
    const areFree = signers.every(({ movedTo, disk }) => movedTo === proposer.movedTo && !disk.approved);
    const last = areFree && forkAt(proposer, setting, proposer.disk.ledger.length);
    const kept = last && fault.back ? forkAt(proposer, setting, fault.back) : last;
    const { disk, clock } = proposer;
    if (kept) disk.amendment ??= { hold: { request: '', renewedMs: clock.now } };
    if (!last || !kept || clock.now < (disk.amendment?.hold?.renewedMs ?? 0) + heldMs) {
      first.world.after(askAgainMs, attempt);
      return;
    }
    const amendment = amendmentOf(fault, setting, last, kept);
    const successor = successorSetting(setting, successorOf(setting, amendment, last));
    checkStart(setting.run, successor, last, kept);
    first.chain?.successors.set(successor.runId, successor);
    for (const signer of signers) {
      signer.disk.approved = { amendment, isSigned: false };
      const isFounder = setting.run.founders.includes(signer.id);
      if (signer === proposer || !isFounder) sign(signer, setting, successor.run);
      // Production code would not send a succession that it holds to be forged.
      for (const { life } of isFounder ? [] : peers)
        life?.amendments?.notices.take(signer.id, [encodeCbor(signer.disk.amendment?.signed)]);
    }
  };
  first.world.after(fault.atMs, attempt);
}
