import { createDisk } from '../ports/disk.ts';
import { createClock } from '../time/clock.ts';
import { RunningLife } from './life.ts';
import type { PeerInit, SimPeer } from './peer.ts';
import { type Setting, settingOf } from './setting.ts';

export function createPeer(init: PeerInit, setting: Setting): SimPeer {
  const { scenario, world, judge, trace, network } = setting;
  const traits = scenario.traits[init.index] ?? {};
  const peer: SimPeer = {
    ...init,
    isHonest: init.liar === undefined,
    traits,
    clock: createClock(world, init.index, traits),
    disk: createDisk(setting.genesis),
    life: undefined,
    effects: 0,
    published: 0,
    hasEnded: false,
    isGone: false,
    aloneUntilMs: 0,
    pausedUntilMs: 0,
    crashes: new Map(),
    restores: 0,
    voteKeys: 0,
    engine: 'sound',
    wantedEnd: undefined,
    isLeaving: false,
    start() {
      if (peer.life || peer.isGone) return;
      trace?.note(init.index, 'start');
      setting.mutant?.restart?.(peer.disk);
      peer.life = new RunningLife(peer, settingOf(peer, setting));
      peer.life.start();
      world.after(joinDelayMs, () => network.join(peer));
    },
    kill() {
      if (!peer.life) return;
      trace?.note(init.index, 'stop');
      if (peer.isHonest) judge.work.tokensLost += peer.life.engine.tokensAtRisk;
      peer.life.end();
      peer.life = undefined;
      peer.hasEnded = false;
      network.leave(peer);
    },
    handle: (event) => peer.life?.handle(event),
  };
  return peer;
}

/** Connections take so long after a start. */
const joinDelayMs = 5;
