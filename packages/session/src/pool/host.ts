/** A member of a run with pools: it answers volunteers, and collects their deltas for its own. Nothing here calls the engine. */
import {
  digestOfCid,
  encodeCbor,
  type PeerId,
  publicKeyOf,
  runDigest,
  tokensPerStep,
} from '@murmuration/base';
import { DeltaError, deltaLimits, type EncodedDelta, indexDelta } from '@murmuration/delta';
import type { Effect, ReplicaView } from '@murmuration/protocol';
import { Cancellation } from '../cancellation.ts';
import { type Clock, sleep, within } from '../clock.ts';
import { type Pending, type Runner, type Task, wait } from '../task.ts';
import { Accounts } from './accounts.ts';
import { placesWithin } from './capacity.ts';
import {
  evictionRounds,
  formerVolunteersMax,
  pollMaxMs,
  poolMembersMax,
  uploadMsOf,
  waitingDeltasMax,
} from './defaults.ts';
import { Inbox } from './inbox.ts';
import {
  type FormerVolunteers,
  type PoolReply,
  type PoolRequest,
  type Refusal,
  type RequestOf,
  readPoolRequest,
} from './messages.ts';
import { type Moment, Places } from './places.ts';
import type { HostPorts, PooledDelta, PoolInit, PoolSummary } from './ports.ts';
import { type Eviction, Register } from './register.ts';

interface HostComponents {
  readonly pool: HostPorts;
  readonly clock: Clock;
  readonly runner: Runner;
  readonly stopped: Cancellation;
  view(): ReplicaView;
  /** Whether it sends no delta of its own now, and so could merge none. */
  rests(): boolean;
}

export class PoolHost {
  readonly #init: PoolInit;
  readonly #components: HostComponents;
  readonly #places: Places;
  readonly #accounts: Accounts;
  readonly #register: Register;
  readonly #inbox: Inbox;
  readonly #uploading = new Set<PeerId>();
  /** Canceled by the next final block; polls wait for that. */
  #round: Cancellation;
  #finalHeight = -1;
  #former: FormerVolunteers | undefined;
  #head: Moment = { height: -1, ms: 0 };
  /** How long after a block it last merged. A slow host leaves volunteers more than the shortest round. */
  #mergeAfterMs: number;

  constructor(init: PoolInit, components: HostComponents) {
    this.#init = init;
    this.#components = components;
    this.#places = new Places(init.run.pools.roundMs, () => this.#capacity);
    this.#register = new Register(components.pool.register);
    this.#accounts = new Accounts(init, components.pool, this.#register);
    this.#inbox = new Inbox(init.run.lateHeights);
    this.#round = new Cancellation(components.stopped);
    this.#mergeAfterMs = init.run.pools.roundMs;
  }

  get summary(): PoolSummary {
    const places = this.#capacity;
    return {
      places,
      ...(places > 0 ? this.#places.counts : { volunteers: 0, queued: 0 }),
      ...this.#accounts.totals,
    };
  }

  /** R702: The member's next delta waits until this time. */
  get holdsUntilMs(): number {
    return this.#head.ms + this.#init.run.pools.roundMs;
  }

  /** Those with the most tokens, unless they were evicted and have not returned. It is computed once a round. */
  get formerVolunteers(): FormerVolunteers {
    this.#former ??= this.#register
      .list()
      .flatMap(({ peer, merged, evicted }) =>
        merged && (!evicted || evicted.isReadmitted || merged.last > evicted.until) && !this.hasPlace(peer)
          ? [{ peer, tokens: merged.tokens, round: merged.last }]
          : [],
      )
      .sort((a, b) => b.tokens - a.tokens)
      .slice(0, formerVolunteersMax);
    return this.#former;
  }

  hasPlace(peer: PeerId): boolean {
    return this.#places.placeOf(peer) !== undefined;
  }

  /** The owner's readmission overrules later scores, which would only repeat the verdict. */
  evict(peer: PeerId, reason: Eviction['reason'] = 'harmful'): void {
    if (reason === 'harmful' && this.#register.evictionOf(peer)?.isReadmitted) return;
    this.#places.leave(peer);
    this.#inbox.dropAuthor(peer);
    this.#register.evict(peer, { round: this.#finalHeight, reason });
    this.#components.pool.onEvicted?.(peer, { reason, until: this.#finalHeight + evictionRounds });
  }

  /** The reply to a request; `undefined` if that is malformed. */
  serve(from: PeerId, message: Uint8Array): Pending<Uint8Array | undefined> {
    return this.#components.runner.run(this.#serve(from, readPoolRequest(message)));
  }

  /** Has the waiting deltas merged into the member's own. */
  *merge(encode: (pool: readonly PooledDelta[]) => Pending<EncodedDelta>): Task<EncodedDelta> {
    this.#mergeAfterMs = Math.max(this.#init.run.pools.roundMs, this.#now.ms - this.#head.ms);
    const pool = this.#inbox.take();
    const delta = yield* wait(encode(pool));
    this.#inbox.noteMerged(delta.blob, pool);
    return delta;
  }

  noteEffect(effect: Effect): void {
    if (effect.kind === 'expire') this.#inbox.noteExpired(effect.blob);
    if (effect.kind !== 'settle') return;
    const { id, height, contributions } = effect.block;
    this.#inbox.noteFinal(id, height);
    const merged = this.#inbox.takeCertified(contributions.map(({ blob }) => blob));
    if (merged.length === 0) return;
    this.#register.noteMerged(merged, height, (peer) => this.#accounts.of(peer).credit.deltas > 0);
    this.#accounts.credit(merged, height);
    this.#components.pool.onMerged?.(merged, height);
  }

  viewChanged(): void {
    const { view, clock, stopped } = this.#components;
    const { head, final, known } = view();
    // Counted from applying a block, the hold of a member with slow downloads would outlast every round.
    const height = Math.max(head.height, known);
    if (height !== this.#head.height) this.#head = { height, ms: clock.now() };
    if (final.height === this.#finalHeight) return;
    this.#finalHeight = final.height;
    this.#former = undefined;
    this.#inbox.noteFinal(final.block, final.height);
    this.#places.nextRound(this.#now);
    const ended = this.#round;
    this.#round = new Cancellation(stopped);
    ended.cancel();
  }

  get #now(): Moment {
    return { height: this.#finalHeight, ms: this.#components.clock.now() };
  }

  get #capacity(): number {
    const { pool, view, rests, stopped } = this.#components;
    const { role, phase, members } = view();
    const works =
      role === 'member' && (phase === 'running' || phase === 'syncing') && !rests() && !stopped.isCancelled;
    return works ? Math.min(pool.places, placesWithin(this.#init.run, members.length, pool.rates())) : 0;
  }

  *#serve(from: PeerId, request: PoolRequest | undefined): Task<Uint8Array | undefined> {
    if (!request) return undefined;
    const reply = yield* this.#answer(from, request);
    const whole = typeof reply === 'string' ? this.#refusal(from, reply) : reply;
    return encodeCbor({ ...whole, ...(request.kind === 'poll' && this.#accounts.receiptFor(from)) });
  }

  #refusal(peer: PeerId, reason: Refusal): PoolReply {
    const last = reason === 'evicted' && this.#register.evictionOf(peer);
    return { kind: 'refused', reason, ...(last && { eviction: { reason: last.reason, until: last.until } }) };
  }

  *#answer(from: PeerId, request: PoolRequest): Task<PoolReply | Refusal> {
    switch (request.kind) {
      case 'summary':
        return {
          kind: 'summary',
          ...this.summary,
          members: this.#components.view().members.slice(0, poolMembersMax),
        };
      case 'poll':
        return yield* this.#poll(from, request);
      case 'offer':
        return this.#admit(from, request) ?? (yield* this.#receive(from, request));
      case 'leave':
        this.#places.leave(from);
        return { kind: 'accepted' };
    }
  }

  *#poll(from: PeerId, request: RequestOf<'poll'>): Task<PoolReply | Refusal> {
    if (request.run !== this.#init.runId) return 'other-run';
    if (this.#capacity === 0) return 'no-pool';
    if (this.#register.isEvicted(from, this.#finalHeight)) return 'evicted';
    this.#places.apply(from, this.#accounts.check(from, request, this.#finalHeight), this.#now);
    const { after = -1 } = request;
    if (this.hasPlace(from) && after >= this.#finalHeight)
      yield* sleep(this.#components.clock, pollMaxMs, this.#round);
    return this.#standingOf(from, after);
  }

  #standingOf(volunteer: PeerId, after: number): PoolReply | Refusal {
    if (this.#capacity === 0) return 'no-pool';
    if (this.#register.isEvicted(volunteer, this.#finalHeight)) return 'evicted';
    const { height, ms } = this.#now;
    const place = this.#places.placeOf(volunteer);
    if (!place) {
      const turn = this.#places.turnOf(volunteer, height);
      return turn ? { kind: 'queued', ...turn } : 'queue-full';
    }
    const { addressesOf } = this.#components.pool;
    const neighbors = this.#places
      .neighborsOf(volunteer, (peer) => addressesOf(peer).length > 0)
      .map((peer) => ({ peer, addresses: [...addressesOf(peer)] }));
    const dueMs = Math.max(0, Math.floor(this.#head.ms + this.#mergeAfterMs - ms));
    const former = height > after ? this.formerVolunteers : [];
    return {
      kind: 'placed',
      height,
      dueMs,
      isInvited: place.isInvited,
      neighbors,
      ...(former.length > 0 && { former }),
    };
  }

  /** R704: Decided before a byte of the delta is read. */
  #admit(from: PeerId, { base, blobBytes }: RequestOf<'offer'>): Refusal | undefined {
    if (!this.hasPlace(from) || this.#capacity === 0) return 'no-place';
    const account = this.#accounts.of(from);
    if (this.#register.isEvicted(from, this.#finalHeight)) return 'evicted';
    if (blobBytes > this.#init.run.delta.blobBytesMax) return 'too-large';
    const baseHeight = this.#inbox.heightOf(base);
    if (baseHeight === undefined) return 'stale';
    if (baseHeight <= account.baseHeight || this.#uploading.has(from)) return 'too-frequent';
    account.baseHeight = baseHeight;
    const waiting = this.#inbox.waiting.filter(({ author }) => author === from);
    return waiting.length < waitingDeltasMax ? undefined : 'too-frequent';
  }

  *#receive(author: PeerId, offer: RequestOf<'offer'>): Task<PoolReply | Refusal> {
    const { run } = this.#init;
    const { pool, clock, stopped } = this.#components;
    const { base, blob, blobBytes } = offer;
    const isInvited = this.#places.placeOf(author)?.isInvited ?? false;
    let bytes: Uint8Array | undefined;
    this.#uploading.add(author);
    try {
      bytes = yield* within(clock, uploadMsOf(run.pools.roundMs), stopped, (late) =>
        pool.pull(author, blob, blobBytes, late),
      );
    } finally {
      this.#uploading.delete(author);
    }
    if (!bytes) return 'not-served';
    if (this.#register.isEvicted(author, this.#finalHeight)) return 'evicted';
    if (this.#inbox.heightOf(base) === undefined) return 'stale';
    const norm = this.#normOf({ author, base, bytes });
    if (norm === undefined) {
      this.evict(author, 'malformed');
      return 'malformed';
    }
    const steps = Math.min(offer.steps, run.lateHeights * run.round.steps);
    const tokens = Math.min(offer.tokens, steps * tokensPerStep(run));
    this.#inbox.add({ author, base, blob, bytes, norm, steps, tokens, isInvited });
    this.#places.noteDelta(author, this.#now);
    return { kind: 'accepted' };
  }

  /** `undefined` unless the bytes are a valid delta of this run, author and base. */
  #normOf({ author, base, bytes }: Pick<PooledDelta, 'author' | 'base' | 'bytes'>): number | undefined {
    const { run, runId } = this.#init;
    const expected = { runDigest: runDigest(runId), base: digestOfCid(base), author: publicKeyOf(author) };
    try {
      return indexDelta(bytes, { ...deltaLimits(run), expected }).norm;
    } catch (error) {
      if (error instanceof DeltaError) return undefined;
      throw error;
    }
  }
}
