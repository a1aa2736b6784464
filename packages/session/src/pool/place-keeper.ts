/** R706: Finds a volunteer a place, keeps it, follows the ledger through the host, and moves when the host fails. */
import { encodeCbor, type PeerId } from '@murmuration/base';
import type { ReplicaEvent, ReplicaView } from '@murmuration/protocol';
import { Cancellation } from '../cancellation.ts';
import { sleep } from '../clock.ts';
import { followMs, syncEntriesMax } from '../defaults.ts';
import type { Transport } from '../ports.ts';
import { type Task, wait } from '../task.ts';
import {
  askMs,
  lookAroundPolls,
  missedPollsMax,
  pollMaxMs,
  prepareRounds,
  queuePollMsOf,
  sendMarginShare,
  turnRounds,
  uploadMsOf,
} from './defaults.ts';
import { Hosts, type HostsComponents, type VolunteerInit } from './hosts.ts';
import type { FormerVolunteers, PoolReply, ReplyOf, RequestOf } from './messages.ts';
import type { VolunteerState, VolunteerStatus } from './ports.ts';
import { Receipts } from './receipts.ts';

type Reason = NonNullable<Extract<VolunteerState, { state: 'seeking' }>['left']>['reason'];

export interface PlaceComponents extends HostsComponents {
  readonly transport: Pick<Transport, 'connected' | 'fetchEntries'>;
  view(): Pick<ReplicaView, 'phase' | 'head' | 'known' | 'members' | 'end' | 'schedule'>;
  post(event: Extract<ReplicaEvent, { kind: 'synced' }>): void;
  rests(): boolean;
}

export interface Place {
  readonly host: PeerId;
  /** Of the host's newest final block, and the time at which it merges deltas on that. */
  readonly height: number;
  readonly dueMs: number;
  readonly former: FormerVolunteers;
}

export class PlaceKeeper {
  readonly #init: VolunteerInit;
  readonly #components: PlaceComponents;
  readonly #onChange: () => void;
  readonly #hosts: Hosts;
  readonly #receipts: Receipts;
  #state: VolunteerState = { state: 'seeking' };
  #place: Place | undefined;
  /** The heights of the offers since the host's receipt last grew. */
  #uncredited: number[] = [];
  /** When a block last came, or another member had none either. */
  #upToDateMs = 0;
  #turn = 0;
  /** Answers in a row whose entries the replica did not take. */
  #rejected = 0;
  /** A host that answered and then became unreachable: it may have kept the place or position. */
  #former: PeerId | undefined;
  #evicted: Extract<VolunteerState, { state: 'no-host' | 'resting' }>['evicted'];
  /** Of the newest offer; canceled on leaving its host. */
  #offering: Cancellation | undefined;

  constructor(init: VolunteerInit, components: PlaceComponents, onChange: () => void) {
    this.#init = init;
    this.#components = components;
    this.#onChange = onChange;
    this.#hosts = new Hosts(init, components);
    this.#receipts = new Receipts(init, components.pool);
  }

  get status(): VolunteerStatus {
    return { ...this.#state, ...this.#receipts.totals };
  }

  get place(): Place | undefined {
    return this.#place;
  }

  offer(host: PeerId, offer: RequestOf<'offer'>): Task<PoolReply | undefined> {
    this.#uncredited.push(this.#components.view().known);
    this.#offering?.cancel();
    this.#offering = new Cancellation(this.#components.stopped);
    return this.#hosts.ask(host, offer, uploadMsOf(this.#init.run.pools.roundMs), this.#offering);
  }

  /** Frees the place or position, without waiting. */
  *leave(): Task {
    if ('host' in this.#state)
      yield this.#components.pool.ask(this.#state.host, encodeCbor({ kind: 'leave' }), new Cancellation());
  }

  *run(): Task {
    const { clock, stopped, view } = this.#components;
    while (!stopped.isCancelled) {
      const choice = this.#rests ? undefined : yield* this.#hosts.choose(view().members, this.#former);
      if (choice) {
        for (let host: PeerId | undefined = choice.host; host;) host = yield* this.#visit(host);
        continue;
      }
      yield* this.#followAnother();
      this.#set({
        state: this.#rests ? 'resting' : 'no-host',
        ...this.#fork,
        ...(this.#evicted && { evicted: this.#evicted }),
      });
      yield* sleep(clock, Math.min(pollMaxMs, queuePollMsOf(this.#init.run.pools.roundMs)), stopped);
    }
  }

  get #fork(): { readonly isForked?: true } {
    return this.#rejected > missedPollsMax ? { isForked: true } : {};
  }

  get #rests(): boolean {
    const { known, end, phase } = this.#components.view();
    return this.#components.rests() || known >= end.rounds || phase === 'conflict';
  }

  /** Stays with a host for as long as that is of use. Returns a better one, if that is the reason to go. */
  *#visit(host: PeerId): Task<PeerId | undefined> {
    const { clock, stopped, view } = this.#components;
    const { lateHeights, pools } = this.#init.run;
    if (host !== this.#former) {
      this.#uncredited = [];
      this.#upToDateMs = clock.now();
    }
    this.#former = undefined;
    for (let polls = 0; !stopped.isCancelled; polls++) {
      const reason = yield* this.#poll(host);
      if (reason) return this.#depart({ host, reason });
      if (this.#uncredited.length > lateHeights + 1) return this.#depart({ host, reason: 'ignored' });
      const awaitsReceipt =
        this.#place && this.#uncredited.some((height) => view().known < height + lateHeights);
      if (this.#rests && !awaitsReceipt) return this.#depart();
      const better = polls % lookAroundPolls === 0 ? yield* this.#betterThan(host) : undefined;
      if (better) {
        this.#hosts.avoid(host, askMs);
        this.#depart();
        return better;
      }
      yield* sleep(clock, this.#place ? followMs : queuePollMsOf(pools.roundMs), stopped);
    }
    return undefined;
  }

  *#betterThan(host: PeerId): Task<PeerId | undefined> {
    const state = this.#state;
    const missesInviter = this.#init.invitation && state.state === 'placed' && !state.isInvited;
    if (this.#place && !missesInviter) return undefined;
    const best = yield* this.#hosts.choose(this.#components.view().members);
    return best && best.host !== host && (this.#place ? best.isInviter : best.room > 0)
      ? best.host
      : undefined;
  }

  /** An unreachable host keeps the place for a while, in case the fault is this peer's own connection. */
  #depart(left?: { readonly host: PeerId; readonly reason: Reason }): undefined {
    const { runner, pool } = this.#components;
    this.#offering?.cancel();
    if (left?.reason !== 'unreachable') runner.spawn(this.leave());
    else if ('host' in this.#state) this.#former = left.host;
    if (left?.reason === 'other-run') pool.onOtherRun?.(left.host);
    const isLasting = left?.reason === 'ignored' || left?.reason === 'evicted';
    if (left && !this.#former)
      this.#hosts.avoid(
        left.host,
        Math.max(askMs, isLasting ? turnRounds * this.#init.run.pools.roundMs : 0),
      );
    pool.useSources(undefined);
    this.#set(this.#rests ? { state: 'resting' } : { state: 'seeking', ...(left && { left }) });
    return undefined;
  }

  /** Returns a reason to leave the host, if there is one. */
  *#poll(host: PeerId): Task<Reason | undefined> {
    const { runId: run, invitation } = this.#init;
    const receipt = this.#receipts.of(host);
    const shown = { ...(invitation && { invitation }), ...(receipt && { receipt }) };
    const after = this.#place && { after: this.#components.view().known };
    const reply = yield* this.#hosts.ask(
      host,
      { kind: 'poll', run, ...after, ...shown },
      after ? pollMaxMs : 0,
    );
    if (!reply || reply.kind === 'summary' || reply.kind === 'accepted') return 'unreachable';
    if (this.#receipts.take(host, reply.receipt)) this.#uncredited = [];
    if (reply.kind === 'refused' && reply.reason === 'evicted') this.#evicted = { host, ...reply.eviction };
    else if (reply.kind !== 'refused' || host === this.#evicted?.host) this.#evicted = undefined;
    if (reply.kind === 'placed') {
      // The list comes only with news of a block.
      const kept = after && reply.height <= after.after ? this.#place?.former : undefined;
      return yield* this.#takePlace(host, { former: kept ?? [], ...reply });
    }
    if (reply.kind === 'refused') {
      // The run may have ended.
      if (reply.reason === 'no-pool' && this.#place) yield* this.#follow(host);
      return reply.reason;
    }
    this.#set({ state: 'queued', host, position: reply.position, rounds: reply.rounds });
    if (reply.rounds <= prepareRounds) yield* this.#follow(host);
    return undefined;
  }

  *#takePlace(
    host: PeerId,
    { height, dueMs, isInvited, neighbors, former = [] }: ReplyOf<'placed'>,
  ): Task<Reason | undefined> {
    const { clock, pool, view } = this.#components;
    pool.useSources({ host, neighbors });
    this.#set(
      { state: 'placed', host, isInvited, ...this.#fork },
      { host, height, dueMs: clock.now() + dueMs, former },
    );
    // The next poll would return at once.
    if (height > view().known && !(yield* this.#follow(host)))
      yield* sleep(
        clock,
        Math.min(askMs, sendMarginShare * this.#init.run.pools.roundMs),
        this.#components.stopped,
      );
    const patienceMs = missedPollsMax * Math.max(askMs, this.#init.run.pools.roundMs / 2);
    if (clock.now() - this.#upToDateMs < patienceMs) return undefined;
    // Either the run has stalled, or the host withholds blocks.
    this.#upToDateMs = clock.now();
    if (!(yield* this.#followAnother(host))) return undefined;
    yield* sleep(clock, askMs, this.#components.stopped);
    const request = { fromHeight: view().known, countMax: 1 };
    const served = yield* wait(
      this.#components.transport.fetchEntries(host, request, this.#components.stopped),
    );
    return served.length > 0 ? undefined : 'ignored';
  }

  /** Members and connected peers take turns: all members that this peer knows of may have retired. */
  *#followAnother(host?: PeerId): Task<boolean> {
    const { transport, view } = this.#components;
    const peers = [...new Set([...transport.connected(), ...view().members])].filter((peer) => peer !== host);
    const peer = peers[this.#turn % peers.length];
    const hasNews = peer !== undefined && (yield* this.#follow(peer));
    if (!hasNews) this.#turn++;
    return hasNews;
  }

  /** Returns whether the replica has verified new entries of this peer. */
  *#follow(from: PeerId): Task<boolean> {
    const { transport, clock, stopped, view, post } = this.#components;
    const { known } = view();
    const entries = yield* wait(
      transport.fetchEntries(from, { fromHeight: known + 1, countMax: syncEntriesMax }, stopped),
    );
    if (entries.length === 0) return false;
    post({ kind: 'synced', from, entries });
    yield clock.nextTurn();
    if (view().known > known) this.#upToDateMs = clock.now();
    this.#rejected = view().known > known ? 0 : this.#rejected + 1;
    return view().known > known;
  }

  #set(state: VolunteerState, place?: Place): void {
    const nameOf = (each: VolunteerState): string => JSON.stringify({ ...each, rounds: 0 });
    const isNew = nameOf(state) !== nameOf(this.#state);
    this.#state = state;
    this.#place = place;
    if (isNew && !this.#components.stopped.isCancelled) this.#components.pool.onStatus?.(this.status);
    this.#onChange();
  }
}
