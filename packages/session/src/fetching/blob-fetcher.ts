/**
 * The blobs that the replica wants. Each wish is one task: look into the store, else pull from peers again and again
 * until somebody serves it, the wish is cancelled, or the time is over. A delta is then judged by the engine before
 * it is stored, so that nothing invalid is ever served on.
 *
 * Wishes have priorities. What members announced and blocks need goes first and finds places that nobody else may take;
 * strangers, who cost nothing to invent, get few places for a short time, and one only while something more urgent is
 * under way. So a flood of blobs that are served slowly, or not at all, delays other strangers and no round.
 */
import type { Cid } from '@murmuration/base';
import type { FetchPriority, ReplicaEvent } from '@murmuration/protocol';
import { Cancellation } from '../cancellation.ts';
import type { Clock } from '../clock.ts';
import {
  busyStrangersMax,
  fetchAsksMax,
  fetchesMax,
  fetchesWaitingMax,
  fetchGiveUpMs,
  fetchPlaces,
  fetchProgressBytes,
} from '../defaults.ts';
import type { BlobBody, BlobRequest, EffectOf, ParametersPort } from '../ports.ts';
import { type Runner, type Task, wait } from '../task.ts';
import { BlobTransfer, isMissingBlob, type TransferComponents } from './blob-transfer.ts';
import { fetchUntilServed } from './fetch-until-served.ts';

export type Fetch = EffectOf<'fetch'>;
type BlobEvent = Extract<ReplicaEvent, { kind: 'blob' }>;

interface BlobFetcherComponents extends TransferComponents {
  readonly parameters: Pick<ParametersPort, 'validate'>;
  readonly clock: Clock;
  readonly runner: Runner;
  post(event: BlobEvent): void;
}

/** One fetch under way. */
interface Wish {
  priority: FetchPriority;
  /** Ends its requests: when it is late, or no longer wanted. */
  readonly requests: Cancellation;
  clearTimer?: () => void;
}

const priorities: readonly FetchPriority[] = ['first', 'guest', 'stranger'];
const isBefore = (a: FetchPriority, b: FetchPriority): boolean =>
  priorities.indexOf(a) < priorities.indexOf(b);

export class BlobFetcher {
  readonly #components: BlobFetcherComponents;
  readonly #wishes = new Map<Cid, Wish>();
  readonly #waiting: Readonly<Record<FetchPriority, Map<Cid, Fetch>>> = {
    first: new Map(),
    guest: new Map(),
    stranger: new Map(),
  };

  constructor(components: BlobFetcherComponents) {
    this.#components = components;
  }

  /** Begins a fetch as soon as there is a place; a wish that is there already may gain priority. */
  want(fetch: Fetch): void {
    const { blob, priority } = fetch;
    const wish = this.#wishes.get(blob);
    if (wish) {
      if (isBefore(priority, wish.priority)) this.#grant(wish, priority);
      return;
    }
    const queue = priorities.find((each) => this.#waiting[each].has(blob));
    if (queue && !isBefore(priority, queue)) return;
    if (queue) this.#waiting[queue].delete(blob);
    this.#waiting[priority].set(blob, fetch);
    this.#begin();
    this.#dropSurplus();
  }

  /** The wish is forgotten at once, so that a new one for the same blob is not taken for the one that is ending. */
  cancel(blob: Cid): void {
    for (const priority of priorities) this.#waiting[priority].delete(blob);
    this.#end(blob);
    this.#begin();
  }

  stop(): void {
    for (const priority of priorities) this.#waiting[priority].clear();
    for (const blob of this.#wishes.keys()) this.#end(blob);
  }

  #end(blob: Cid): void {
    const wish = this.#wishes.get(blob);
    this.#wishes.delete(blob);
    wish?.clearTimer?.();
    wish?.requests.cancel();
  }

  /** Starts whatever has a place now, the most urgent first. */
  #begin(): void {
    for (const priority of priorities)
      for (const [blob, fetch] of this.#waiting[priority]) {
        if (!this.#hasPlace(priority)) break;
        this.#waiting[priority].delete(blob);
        this.#components.runner.spawn(this.#start(fetch));
      }
  }

  #hasPlace(priority: FetchPriority): boolean {
    const running = [...this.#wishes.values()];
    const countOf = (of: FetchPriority): number => running.filter((wish) => wish.priority === of).length;
    const isBusy = countOf('first') > 0;
    const places = priority === 'stranger' && isBusy ? busyStrangersMax : fetchPlaces[priority];
    return running.length < fetchesMax && countOf(priority) < places;
  }

  *#start(fetch: Fetch): Task {
    const { blob, priority } = fetch;
    const wish: Wish = { priority, requests: new Cancellation() };
    this.#wishes.set(blob, wish);
    this.#grant(wish, priority);
    let event: BlobEvent;
    try {
      event = yield* this.#fulfil(fetch, wish);
    } catch (error) {
      if (this.#wishes.get(blob) === wish) throw error;
      return;
    }
    if (this.#wishes.get(blob) !== wish) return;
    this.#end(blob);
    this.#components.post(event);
    this.#begin();
  }

  /** The time of this priority, from now. */
  #grant(wish: Wish, priority: FetchPriority): void {
    wish.priority = priority;
    const { clock } = this.#components;
    wish.clearTimer?.();
    wish.clearTimer = clock.at(clock.now() + fetchGiveUpMs[priority], () => wish.requests.cancel());
  }

  /** Of too many that wait, the least urgent one that has waited longest goes; the replica may ask again. */
  #dropSurplus(): void {
    const waiting = priorities.reduce((sum, priority) => sum + this.#waiting[priority].size, 0);
    if (waiting <= fetchesWaitingMax) return;
    const least = priorities.findLast((priority) => this.#waiting[priority].size > 0) ?? 'stranger';
    const [blob] = this.#waiting[least].keys();
    if (blob === undefined) return;
    this.#waiting[least].delete(blob);
    this.#components.post({ kind: 'blob', blob, outcome: 'unavailable' });
  }

  *#fulfil(fetch: Fetch, wish: Wish): Task<BlobEvent> {
    const { blob, bytes, from } = fetch;
    const { clock, runner } = this.#components;
    const { requests } = wish;
    let grantedAt = 0;
    const onProgress: BlobRequest['onProgress'] = ({ bytesHere }) => {
      if (bytesHere < grantedAt + fetchProgressBytes || requests.isCancelled) return;
      grantedAt = bytesHere;
      this.#grant(wish, wish.priority);
    };
    const transfer = new BlobTransfer(blob, { bytesMax: bytes, from, onProgress }, this.#components);
    try {
      const stored = yield* transfer.stored();
      const ask = () => runner.run(transfer.attempt(requests));
      const body = stored ?? (yield* fetchUntilServed(ask, clock, requests, fetchAsksMax));
      if (!body) return { kind: 'blob', blob, outcome: 'unavailable' };
      const event = yield* this.#judge(fetch, body);
      if (event.outcome === 'held' && !stored) yield* transfer.keep(body);
      return event;
    } catch (error) {
      if (isMissingBlob(error)) return { kind: 'blob', blob, outcome: 'unavailable' };
      throw error;
    } finally {
      transfer.close();
    }
  }

  *#judge({ blob, bytes, purpose, input }: Fetch, body: BlobBody): Task<BlobEvent> {
    const invalid = { kind: 'blob', blob, outcome: 'invalid' } as const;
    const held = { kind: 'blob', blob, outcome: 'held' } as const;
    if (body.length !== bytes) return invalid;
    if (purpose === 'contributions') return body instanceof Uint8Array ? { ...held, bytes: body } : invalid;
    if (!input) return held;
    const judged = yield* wait(this.#components.parameters.validate(body, input));
    if (!judged.valid) return invalid;
    return judged.like ? { ...held, like: judged.like } : held;
  }
}
