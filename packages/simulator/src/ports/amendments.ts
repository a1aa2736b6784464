/** The ports of the production follower of amendments. A move is one atomic step, and the owner accepts whatever is asked. */
import { type Cid, type PeerId, type RunConfig, runIdOf, sha256 } from '@murmuration/base';
import { createWalk, type Fork, signedBy, signersOf, successionTo } from '@murmuration/protocol';
import type { AmendmentPorts, NamedRun } from '@murmuration/session';
import { Deferred } from '@murmuration/session';
import type { Life, SimPeer } from '../peers/peer.ts';
import type { Setting } from '../peers/setting.ts';
import { createClockPort } from './clock.ts';
import { createDisk } from './disk.ts';

/** `undefined` if the ledger lacks that round. */
export function forkAt({ disk }: SimPeer, { run, runId }: NamedRun, height: number): Fork | undefined {
  const walk = createWalk({ run, runId }, { hash: sha256, verify: () => true });
  for (const entry of disk.ledger.slice(walk.tip.block.height, height)) if (entry) walk.take(entry.bytes);
  return walk.tip.block.height === height ? walk.tip : undefined;
}

export function sign({ disk, clock, id }: SimPeer, { runId, keys }: Setting, successor: RunConfig): void {
  const key = { peer: id, sign: keys.componentsOf(id).sign };
  const signed = signedBy('succession', successionTo(runId, successor), [key]);
  disk.amendment = { signed, successor, approvedMs: clock.now };
  disk.approved &&= { ...disk.approved, isSigned: true };
}

function move(peer: SimPeer, { run, judge, scenario }: Setting, { runId, genesis }: Setting): void {
  const { successions, ledger, amendment } = peer.disk;
  const signers = successions.filter(({ successor }) => successor === runId).flatMap(signersOf);
  const founders = run.founders.filter((founder) => signers.includes(founder)).length;
  if (!run.spares && 3 * founders <= 2 * run.founders.length)
    judge.complain(`G1: peer ${peer.index} follows ${founders} of ${run.founders.length} founders`);
  // R607: The hold prevents a loss, unless another fault defeats it. R605: Then the owner decides.
  const mayLose = amendment?.accepted === runId && scenario.faults.some(({ kind }) => kind !== 'amendment');
  if (ledger.length >= genesis.stand.height && !mayLose)
    judge.complain(`G4: peer ${peer.index} loses round ${ledger.length} to an amendment`);
  judge.performed('move');
  peer.kill();
  peer.movedTo = runId;
  peer.disk = { ...createDisk(genesis), successions };
  peer.disk.ledger.length = genesis.stand.height;
  peer.start();
}

export function createAmendmentPorts(life: Life, setting: Setting): AmendmentPorts {
  const { peer } = life;
  const { keys, network, chain } = setting;
  const settingFor = (runId: Cid): Setting => chain?.successors.get(runId) ?? setting;
  const leadsTo = (runId: Cid, later: Cid | undefined): boolean =>
    later !== undefined &&
    (later === runId || leadsTo(runId, chain?.successors.get(later)?.run.follows?.run));
  function exchange(id: PeerId): void {
    const [own, other] = [life.amendments?.notices, network.reach(peer, id)?.life?.amendments?.notices];
    if (own && other?.take(peer.id, own.list())) own.take(id, other.list());
  }
  return {
    verify: keys.componentsOf(peer.id).verify,
    clock: { ...createClockPort(life, peer.clock), wallMs: () => peer.clock.now },
    session: () => ({ view: life.replica.view, hold: (isHeld) => life.handle({ kind: 'hold', isHeld }) }),
    network: () => ({
      connected: () => [...life.connected],
      volunteers: () => [],
      exchangeNotices: (id) => life.answer(2 * network.delay(peer), () => exchange(id)),
    }),
    runId: () => setting.runId,
    hasRun: (runId) => leadsTo(runId, setting.runId),
    settingsOf: (runId) => life.answer(0, () => settingFor(runId).run),
    lastHeight: () => peer.disk.ledger.length,
    forkAt: (run, height) => forkAt(peer, run, height),
    successions: () => peer.disk.successions,
    putSuccessions(successions) {
      peer.disk.successions = successions;
    },
    own(run) {
      const { amendment, approved } = peer.disk;
      return { run, ...amendment, ...(approved && { approved: approved.amendment }) };
    },
    sign: (_, successor) => sign(peer, setting, successor),
    move(_, successor) {
      move(peer, setting, settingFor(runIdOf(successor)));
      return new Deferred();
    },
    badAmendment: (message) => new Error(message),
    onPending({ needs, successors: [accepted] }) {
      if (needs === 'consent' && accepted) peer.disk.amendment = { ...peer.disk.amendment, accepted };
    },
  };
}
