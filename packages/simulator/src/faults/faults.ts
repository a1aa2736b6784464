/** Plans the faults of a scenario into its world. */

import type { PeerId } from '@murmuration/base';
import { createOpening, openingName, parseOpening, signOpening } from '@murmuration/protocol';
import type { SimPeer } from '../peers/peer.ts';
import type { Setting } from '../peers/setting.ts';
import { copyDisk } from '../ports/disk.ts';
import type { Fault } from '../scenarios/scenario.ts';
import { drawMs } from '../time/distribution.ts';
import { aheadIn } from '../training/checkpoint.ts';
import { planAmendment } from './plan-amendment.ts';

type Of<Kind extends Fault['kind']> = Extract<Fault, { kind: Kind }>;
type Planner<Planned> = (fault: Planned, setting: Setting, peers: readonly SimPeer[]) => void;

const peersOf = (peers: readonly SimPeer[], index: number): readonly SimPeer[] =>
  peers.filter((peer) => peer.index === index);

/** An operator waits so long for a peer that is down. */
const askAgainMs = 100;

/** Founders look so often whether they know the same block as final. */
const reopeningStepMs = 1_000;

function reopening(fault: Of<'reopening'>, setting: Setting, peers: readonly SimPeer[]): void {
  const { world, keys, run, runId, ids, signedBySpares } = setting;
  const named = (indices: readonly number[]): PeerId[] => indices.map((index) => ids[index] as PeerId);
  const attempt = (): void => {
    const founders = fault.founders.flatMap((index) => peersOf(peers, index));
    const views = founders.map(({ life }) => life?.replica.view);
    const [view] = views;
    if (!view || views.some((other) => other?.final.block !== view.final.block)) {
      world.after(reopeningStepMs, attempt);
      return;
    }
    const { final, opens, rekeys } = view;
    const terms = { runId, fork: final.block, height: final.height, ...opens, attempt: 0 };
    const listed = named(fault.listed);
    const unsigned = createOpening({ ...terms, listed, rekeys, authority: 'founders' });
    const name = openingName(parseOpening(unsigned));
    const isFirst = (signedBySpares.get(opens.opened) ?? name) === name;
    if (run.spares && isFirst) signedBySpares.set(opens.opened, name);
    const signers = [...named(fault.founders), ...((isFirst && run.spares) || [])];
    const opening = signers.reduce(
      (bytes, signer) => signOpening(bytes, signer, keys.componentsOf(signer).sign),
      unsigned,
    );
    founders[0]?.handle({ kind: 'opening', opening });
  };
  world.after(fault.atMs, attempt);
}

const planners: { readonly [Kind in Fault['kind']]: Planner<Of<Kind>> } = {
  partition({ untilMs }, { world, network }, peers) {
    if (untilMs !== undefined) world.after(untilMs, () => peers.forEach(network.join));
  },
  crash(fault, _setting, peers) {
    for (const peer of peersOf(peers, fault.peer)) peer.crashes.set(fault.effect, fault);
  },
  crashes({ peers: indices, everyEffects, times, down }, _setting, peers) {
    for (const peer of peers.filter(({ index }) => indices.includes(index))) {
      const random = peer.random.fork('crashes');
      let effect = 0;
      for (let time = 0; time < times; time++) {
        effect += drawMs(everyEffects, random);
        const downMs = drawMs(down, random);
        peer.crashes.set(effect, { kind: 'crash', peer: peer.index, effect, downMs });
      }
    }
  },
  away({ peer: index, fromMs, untilMs }, { world, trace }, peers) {
    for (const peer of peersOf(peers, index)) {
      if (untilMs !== undefined) world.after(untilMs, peer.start);
      world.after(fromMs, () => {
        peer.isGone = untilMs === undefined;
        peer.kill();
        if (peer.isGone) trace?.note(index, 'vanish');
      });
    }
  },
  stop({ peer: index, fromMs, untilMs, crash }, { world }, peers) {
    for (const peer of peersOf(peers, index)) {
      if (untilMs !== undefined) world.after(untilMs, peer.start);
      world.after(fromMs, () => {
        if (crash)
          for (const victim of peersOf(peers, crash.peer)) {
            const effect = victim.effects + drawMs(crash.effects, victim.random.fork('stop'));
            victim.crashes.set(effect, { ...crash, kind: 'crash', effect });
          }
        peer.isGone = untilMs === undefined;
        peer.handle({ kind: 'stop' });
      });
    }
  },
  pause({ peer: index, fromMs, untilMs }, { world, trace }, peers) {
    for (const peer of peersOf(peers, index))
      world.after(fromMs, () => {
        peer.pausedUntilMs = untilMs;
        trace?.note(index, 'pause');
      });
  },
  reopening,
  amendment: planAmendment,
  ending({ atMs, founders, rounds }, { world }, peers) {
    for (const peer of founders.flatMap((index) => peersOf(peers, index))) {
      const ask = (): void => {
        const { life } = peer;
        if (!life && !peer.isGone) world.after(askAgainMs, ask);
        if (!life) return;
        peer.wantedEnd = { kind: 'end', rounds, number: life.replica.view.end.number };
        life.handle(peer.wantedEnd);
      };
      world.after(atMs, ask);
    }
  },
  'bit-flip'({ peer: index, atMs }, { world }, peers) {
    for (const peer of peersOf(peers, index))
      world.after(atMs, () => {
        if (!peer.life) return;
        peer.engine = 'faulty';
        (peer.life.engine.trainer.state.theta[0] as number) += 1;
      });
  },
  restore({ peer: index, copyMs, fromMs, untilMs, unnoticed }, { world, trace, judge }, peers) {
    const { book } = judge.work;
    for (const peer of peersOf(peers, index)) {
      let backup = copyDisk(peer.disk);
      let made = 0;
      world.after(copyMs, () => {
        backup = copyDisk(peer.disk);
        made = book.authors.length;
      });
      world.after(fromMs, () => {
        peer.kill();
        peer.disk = backup;
        book.restored(peer.id, made, aheadIn(backup.checkpoint));
        peer.restores++;
        if (!unnoticed) peer.voteKeys++;
        trace?.note(index, 'restore');
      });
      world.after(untilMs, peer.start);
    }
  },
};

export const planFault: Planner<Fault> = (fault, setting, peers) =>
  (planners[fault.kind] as Planner<Fault>)(fault, setting, peers);
