/** Reports to the judge and the trace what one life of a peer does: its replica's events and effects, and its writes. */
import { type Cid, decodeCbor } from '@murmuration/base';
import type { Block, Effect, LedgerEntry, Replica, ReplicaEvent, Report } from '@murmuration/protocol';
import type { SimEffect, SimPeer } from '../peers/peer.ts';
import type { Setting } from '../peers/setting.ts';
import { readMessage } from '../statements.ts';

type Of<Kind extends Effect['kind']> = Extract<Effect, { kind: Kind }>;

/** The view up to which a stored entry decides. */
function decidedBy(entry: Uint8Array): { epoch: number; view: number } {
  const { header, certificate } = decodeCbor(entry) as {
    header: Uint8Array;
    certificate: { view: number } | null;
  };
  const { epoch, view } = decodeCbor(header) as { epoch: number; view: number };
  return { epoch, view: certificate?.view ?? view };
}

export class EffectWatch {
  readonly #peer: SimPeer;
  readonly #setting: Setting;
  readonly #replica: Replica;
  /** Blobs that the replica has asked for. */
  readonly #fetches = new Map<Cid, Of<'fetch'>['purpose']>();

  constructor(peer: SimPeer, setting: Setting, replica: Replica) {
    this.#peer = peer;
    this.#setting = setting;
    this.#replica = replica;
  }

  handled(event: ReplicaEvent, effects: readonly SimEffect[]): void {
    const { judge, world } = this.#setting;
    if (this.#peer.isHonest) judge.bounds.effects(effects.length);
    if (event.kind !== 'blob') return;
    if (event.outcome === 'held' && this.#fetches.get(event.blob) === 'delta')
      judge.commit.held(this.#peer, event.blob, world.now);
    this.#fetches.delete(event.blob);
  }

  performed(effect: SimEffect): void {
    const { judge, trace } = this.#setting;
    judge.performed(effect.kind);
    if (effect.kind === 'fetch') this.#fetches.set(effect.blob, effect.purpose);
    if (effect.kind === 'cancel-fetch') this.#fetches.delete(effect.blob);
    if (effect.kind === 'settle') trace?.note(this.#peer.index, 'final', effect.block.height);
    if (effect.kind === 'report') this.#reported(effect.report);
    if (!this.#peer.isHonest) return;
    if (effect.kind === 'fetch') judge.bounds.fetches(this.#fetches.size);
    if (effect.kind === 'expire') judge.work.expired(effect.blob);
    if (effect.kind === 'apply') this.#checkOwn(effect);
    if (effect.kind !== 'settle') return;
    this.#setting.pools?.watch.settled(effect.block);
    judge.settled(this.#peer, effect.block, this.#replica.view.voters.length);
    if (effect.applied) this.#checkDeltas(effect.block);
    judge.bounds.disk(this.#peer.disk);
  }

  published(bytes: Uint8Array): void {
    const peer = this.#peer;
    const { judge, trace, onMessage } = this.#setting;
    peer.published++;
    const statements = readMessage(bytes);
    if (peer.isHonest) {
      judge.signatures.published(peer, statements, bytes.length);
      onMessage?.(bytes);
    }
    if (trace)
      for (const { kind, body } of statements) {
        if (kind === 'vote' && body.voter === peer.id)
          trace.note(peer.index, body.choice as 'skip', Number(body.view));
        if (kind === 'contribution' && body.author === peer.id)
          trace.note(peer.index, 'contribute', Number(body.sequence));
        if (kind === 'proposal' && body.proposer === peer.id)
          trace.note(peer.index, 'propose', Number(body.view));
      }
  }

  storing({ height }: LedgerEntry): void {
    const { disk, isHonest, index } = this.#peer;
    if (height > disk.ledger.length + 1 && isHonest)
      this.#setting.judge.complain(`G8: peer ${index} settles ${height} after ${disk.ledger.length}`);
  }

  /** A vote of a view after the newest stored block's may still be contradicted, so its record must stay. */
  forgot(key: string): void {
    const { disk, isHonest, index } = this.#peer;
    const [kind, epoch, view] = key.split('/');
    if (kind !== 'vote' || !isHonest) return;
    const last = disk.ledger.at(-1);
    const decided = last ? decidedBy(last.bytes) : { epoch: 0, view: -1 };
    const isOpen =
      Number(epoch) === decided.epoch &&
      Number(view) > decided.view &&
      disk.ledger.length < this.#replica.view.end.rounds &&
      this.#replica.view.epoch === decided.epoch;
    if (isOpen)
      this.#setting.judge.complain(
        `G8: peer ${index} forgets ${key} after storing a block of view ${decided.view}`,
      );
  }

  /**
   * Work that a block takes must leave the local parameters, or it is counted again with the next delta. A peer that
   * was put back to a backup never did what it announced after that; one whose engine went back to an older state did
   * it already.
   */
  #checkOwn({ block, own, carried }: Of<'apply'>): void {
    const { id, index, engine } = this.#peer;
    const { judge } = this.#setting;
    const taken = block.contributions
      .filter(({ author, blob }) => author === id && !judge.work.book.forgotten.has(blob))
      .map(({ cid }) => cid);
    if (taken.join() !== own.join() && carried === undefined && engine === 'sound')
      judge.complain(`G4: peer ${index} applies ${block.height} with own ${own}, it carries ${taken}`);
  }

  /** What is certified must be what it was announced as. */
  #checkDeltas({ contributions, height }: Block): void {
    const { disk, index } = this.#peer;
    const { reader, judge } = this.#setting;
    for (const contribution of contributions) {
      const { blob } = contribution;
      const bytes = disk.blobs.get(blob)?.bytes;
      if (bytes && !reader.isValid(bytes, contribution))
        judge.complain(
          `G4: peer ${index} certifies ${blob} at ${height}, which does not match its announcement`,
        );
    }
  }

  #reported(report: Report): void {
    const peer = this.#peer;
    const { judge, trace } = this.#setting;
    if (report.kind === 'admitted') trace?.note(peer.index, 'admitted', report.epoch);
    if (!peer.isHonest) return;
    if (report.kind === 'skipped') judge.skipped(`${this.#replica.view.epoch}/${report.view}`);
    if (report.kind === 'diverged' && (report.again || peer.engine !== 'faulty'))
      judge.complain(`G2: peer ${peer.index} diverged at height ${report.height}`);
    judge.reported(peer, report);
  }
}
