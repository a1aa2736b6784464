/**
 * What a peer does about amendments beside its round loop. Successions, signatures and the successor's settings are the
 * production code's. The exchange of notices and the move on disk are models of `peer/src/amendment`.
 */
import { assert, sha256 } from '@murmuration/base';
import {
  createWalk,
  type Fork,
  isSameSuccession,
  type Succession,
  Successions,
  signedBy,
  signersOf,
  successionTo,
  successorOf,
} from '@murmuration/protocol/internal';
import { createDisk } from '../ports/disk.ts';
import type { Life, SimPeer } from './peer.ts';
import type { Setting } from './setting.ts';

const exchangeEveryMs = 300;

/** `undefined` if the ledger lacks that round. */
export function forkAt({ disk }: SimPeer, { run, runId }: Setting, height: number): Fork | undefined {
  const walk = createWalk({ run, runId }, { hash: sha256, verify: () => true });
  for (const entry of disk.ledger.slice(walk.tip.block.height, height)) if (entry) walk.take(entry.bytes);
  return walk.tip.block.height === height ? walk.tip : undefined;
}

/** R603: Signs it if the own ledger gives the same for the approved amendment, and nothing else was signed. */
export function signIfApproved(peer: SimPeer, setting: Setting, succession: Succession): void {
  const { disk, id } = peer;
  if (!disk.approved || disk.approved.isSigned || succession.run !== setting.runId) return;
  const { amendment } = disk.approved;
  const fork = forkAt(peer, setting, succession.height);
  if (
    !fork ||
    !isSameSuccession(succession, successionTo(setting.runId, successorOf(setting, amendment, fork)))
  )
    return;
  const key = { peer: id, sign: setting.keys.componentsOf(id).sign };
  disk.successions = [...(disk.successions ?? []), signedBy('succession', succession, [key])];
  disk.approved = { amendment, isSigned: true };
}

function move(peer: SimPeer, { run, judge, chain }: Setting, succession: Succession): void {
  const founders = run.founders.filter((founder) => signersOf(succession).includes(founder)).length;
  if (!run.spares && 3 * founders <= 2 * run.founders.length)
    judge.complain(`G1: peer ${peer.index} follows ${founders} of ${run.founders.length} founders`);
  const genesis = chain?.successors.get(succession.successor)?.genesis;
  assert(genesis, 'a signed successor was proposed');
  judge.performed('move');
  peer.kill();
  peer.movedTo = succession.successor;
  peer.disk = { ...createDisk(genesis), successions: peer.disk.successions ?? [] };
  peer.disk.ledger.length = genesis.stand.height;
  peer.start();
}

export function followAmendments(life: Life, setting: Setting): void {
  const { peer } = life;
  const { run, runId, keys, network } = setting;
  const known = new Successions({ run, runId, verify: keys.componentsOf(peer.id).verify });
  const exchange = (): void => {
    const { disk } = peer;
    const heard = [...life.connected].flatMap((id) => network.reach(peer, id)?.disk.successions ?? []);
    for (const succession of heard.toReversed()) signIfApproved(peer, setting, succession);
    const news = [...(disk.successions ?? []), ...heard].filter(
      (succession) => known.take(succession) === 'new',
    );
    disk.successions = [...new Set([...(disk.successions ?? []), ...news])];
    const [complete, rival] = known.complete;
    if (complete && !rival) move(peer, setting, complete);
    else life.later(exchangeEveryMs, exchange);
  };
  life.later(exchangeEveryMs, exchange);
}
