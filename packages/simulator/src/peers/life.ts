/**
 * One life of a peer: the production round loop and replica over simulated ports. Liars and mutants wrap the replica,
 * the judge watches its effects, and after any effect the process may be killed. Timers, requests and engine calls that
 * were under way then belong to the dead process and change nothing.
 */

import { type PeerId, sha256, skippedRoundsOf, strangersVersion } from '@murmuration/base';
import {
  createReplica,
  type Effect,
  isOfOtherRun,
  type Replica,
  type ReplicaEvent,
  type Verdict,
} from '@murmuration/protocol';
import {
  AmendmentFollower,
  Cancellation,
  Deferred,
  type Hooks,
  type Pending,
  type Ports,
  RoundLoop,
  Runner,
  type Task,
  type Transport,
} from '@murmuration/session';
import { rethrow } from '../errors.ts';
import { EffectWatch } from '../judge/effect-watch.ts';
import type { QueueWatch } from '../judge/queue-watch.ts';
import { createAmendmentPorts } from '../ports/amendments.ts';
import { createClockPort } from '../ports/clock.ts';
import { SimulatedEngine } from '../ports/engine.ts';
import { createStorage } from '../ports/storage.ts';
import { createTransport } from '../ports/transport.ts';
import { lastRoundOf } from '../scenarios/scenario.ts';
import type { Life, SimEffect, SimPeer } from './peer.ts';
import type { Setting } from './setting.ts';

function replicaOf(peer: SimPeer, setting: Setting): Replica {
  const { run, runId, keys, mutant, judge, traffic, world } = setting;
  const voteKey = peer.voteKeys > 0 ? keys.voteKeyOf(peer.index, peer.voteKeys) : undefined;
  const own = keys.componentsOf(peer.id);
  const verify: typeof own.verify = (...signed) => {
    traffic.of(peer).checks++;
    if (peer.isHonest) judge.bounds.check(peer, world.now);
    return own.verify(...signed);
  };
  const components = { ...own, verify, ...(voteKey && { voteKey }) };
  const base = peer.disk.base?.bytes;
  const replica = createReplica(
    {
      run: mutant?.run?.(run) ?? run,
      runId,
      self: peer.id,
      role: peer.role,
      alwaysOn: peer.traits.alwaysOn ?? false,
      handsOver: peer.traits.handsOver ?? false,
      wallMs: peer.clock.now,
      ...(base && { base }),
    },
    mutant?.components?.(components) ?? components,
  );
  return mutant?.replica?.(replica) ?? replica;
}

/** A move ends the life, and its tasks with it. */
function* follow(amendments: AmendmentFollower): Task {
  const never = new Cancellation();
  yield* amendments.arrival(never);
  yield* amendments.end(never);
  yield* amendments.arrival(never);
}

export class RunningLife implements Life {
  readonly peer: SimPeer;
  readonly setting: Setting;
  readonly replica: Replica;
  readonly engine: SimulatedEngine;
  readonly watch: EffectWatch;
  readonly connected: Set<PeerId> = new Set();
  readonly amendments: AmendmentFollower | undefined;
  readonly #transport: Transport;
  readonly #loop: RoundLoop;
  #queue: QueueWatch | undefined;
  #state: 'starting' | 'running' | 'dead' = 'starting';

  constructor(peer: SimPeer, setting: Setting) {
    const replica = replicaOf(peer, setting);
    this.peer = peer;
    this.setting = setting;
    this.replica = replica;
    this.watch = new EffectWatch(peer, setting, replica);
    this.engine = new SimulatedEngine(this, setting);
    this.#transport = createTransport(this, setting, this.watch);
    this.amendments = setting.chain && new AmendmentFollower(createAmendmentPorts(this, setting));
    const { disk, invitation } = peer;
    this.#loop = new RoundLoop(
      {
        run: setting.run,
        checkpoint: this.engine.state,
        trains: !peer.traits.observes,
        pool: setting.pools && { run: setting.pools.run, runId: setting.runId, self: peer.id },
        baseHeight: disk.base?.height,
        invitation: peer.movedTo ? undefined : invitation,
      },
      {
        replica: {
          handle: (event, now) => this.#effectsOf(event, now),
          get view() {
            return replica.view;
          },
        },
        parameters: this.engine,
        trainer: this.engine,
        storage: createStorage(this, this.watch),
        transport: this.#transport,
        clock: createClockPort(this, peer.clock),
        pool: this.#poolPorts(),
      },
      this.#hooks(),
    );
  }

  start(): void {
    const { wantedEnd, liar } = this.peer;
    this.#loop.start().then(() => {
      if (this.#state === 'dead') return;
      this.#state = 'running';
      if (this.amendments) new Runner(rethrow).spawn(follow(this.amendments));
      this.#queue = this.#loop.host && this.setting.pools?.listen(this, this.#loop.host);
      if (wantedEnd) this.handle(wantedEnd);
      for (const { everyMs, act } of liar?.habits ?? []) this.#repeat(everyMs, act);
    }, rethrow);
  }

  end(): void {
    this.#state = 'dead';
    this.#loop.kill();
    this.setting.pools?.watch.online.delete(this.peer.id);
  }

  handle(event: ReplicaEvent, onVerdict: (verdict: Verdict) => void = () => undefined): void {
    if (this.#state !== 'running' || this.setting.world.now < this.peer.pausedUntilMs) {
      this.later(0, () => this.handle(event, onVerdict));
      return;
    }
    if (event.kind === 'connected') this.connected.add(event.peer);
    if (event.kind === 'connected') this.amendments?.known.exchange([event.peer]);
    if (event.kind === 'disconnected') this.connected.delete(event.peer);
    const { chain, runDigest } = this.setting;
    if (event.kind !== 'message') this.#loop.post(event);
    else if (chain && isOfOtherRun(event.bytes, runDigest, sha256)) onVerdict('ignore');
    else this.#loop.receive(event.from, event.bytes, onVerdict);
  }

  later(delayMs: number, act: () => void): void {
    const { world } = this.setting;
    world.after(delayMs, () => {
      if (this.#state === 'dead') return;
      const { pausedUntilMs } = this.peer;
      if (world.now < pausedUntilMs) this.later(pausedUntilMs - world.now, act);
      else act();
    });
  }

  answer<Value>(durationMs: number, act: () => Value): Pending<Value> {
    const result = new Deferred<Value>();
    this.later(durationMs, () => result.resolve(act()));
    return result;
  }

  /** The loop passes a liar's `send`, a kind that it does not know, to the hooks. */
  #effectsOf(event: ReplicaEvent, now: number): Effect[] {
    const { liar } = this.peer;
    const effects = this.replica.handle(liar?.hears?.(event) ?? event, now);
    const bent = liar?.bend?.(effects, this) ?? effects;
    this.watch.handled(event, bent);
    return bent as Effect[];
  }

  #poolPorts(): Ports['pool'] {
    const { pools } = this.setting;
    const { id, role, disk, invitation } = this.peer;
    if (!pools || role === 'member') return pools?.hostPorts(this.peer);
    pools.watch.online.add(id);
    if (invitation) pools.watch.invited.add(id);
    return pools.volunteerPorts(
      {
        id,
        uploadMs: 0,
        reaches: (member) => this.setting.network.reach(this.peer, member) !== undefined,
        watch: pools.watch.of(id),
        later: (delayMs, act) => this.later(delayMs, act),
        blobOf: (blob) => disk.blobs.get(blob)?.bytes,
      },
      disk,
      (blob) => this.engine.handOver(blob),
    );
  }

  #hooks(): Hooks {
    const { run } = this.setting;
    const testimony = { text: 2 ** this.peer.index, scores: null, results: null };
    return {
      onFailure: rethrow,
      onBackoff: (pauseMs) => this.setting.judge.performed(pauseMs === undefined ? 'retry' : 'backoff'),
      beforeEffect: (effect) => this.#before(effect),
      onHandled: () => this.#queue?.reached(this.replica.view.final.height),
      afterEffect: (effect) => this.#after(effect),
      claimOf: () => run.privacy && { epsilon: 1, delta: 1e-9, unit: 'document', mechanism: 'gaussian' },
      onAnnounce: () => (run.protocol >= strangersVersion ? testimony : undefined),
    };
  }

  #before(effect: SimEffect): void {
    if (effect.kind === 'send') this.setting.network.send(this.peer, effect.to, effect.bytes);
    if (effect.kind === 'apply') this.engine.blocks.set(effect.block.execution, effect.block);
  }

  #after(effect: SimEffect): void {
    const { peer } = this;
    const { world, network } = this.setting;
    this.watch.performed(effect);
    const report = effect.kind === 'report' ? effect.report : undefined;
    if (report?.kind === 'ended') this.#noteEnd(report.height);
    if (report?.kind === 'forgotten') this.later(0, () => this.#renewVoteKey());
    if (report?.kind === 'stopping') this.later(0, peer.kill);
    const crash = peer.crashes.get(++peer.effects);
    if (!crash) return;
    const { downMs, aloneMs = 0 } = crash;
    peer.aloneUntilMs = world.now + downMs + aloneMs;
    if (aloneMs) world.after(downMs + aloneMs, () => network.join(peer));
    world.after(downMs, peer.start);
    peer.kill();
  }

  /** The run has ended for this peer once its engine has caught up with its replica. */
  #noteEnd(height: number): void {
    if (this.#loop.isBusy) this.later(1, () => this.#noteEnd(height));
    else
      this.peer.hasEnded = height === lastRoundOf(this.setting.scenario) + skippedRoundsOf(this.setting.run);
  }

  /** The key signs nothing any more: the peer makes a new one and starts again. */
  #renewVoteKey(): void {
    this.peer.voteKeys++;
    this.peer.kill();
    this.peer.start();
  }

  #repeat(everyMs: number, act: (life: Life) => readonly SimEffect[]): void {
    this.later(everyMs, () => {
      for (const effect of act(this)) if (effect.kind === 'publish') this.#transport.publish(effect.bytes);
      if (!this.peer.hasEnded) this.#repeat(everyMs, act);
    });
  }
}
