/**
 * The sums of training, one for each step, modulo 2³². None is stored: they form a chain under one set of keys, in which each
 * context covers the sum before it. So sites whose masks cancel have taken the same steps from the same start.
 *
 * When a key changes, a new chain begins. A site is at most one sum ahead of another, so its last two statements suffice.
 */
import { hash } from 'node:crypto';
import { assert, encodeCbor, type PeerId, sha256 } from '@murmuration/base';
import { chainsPerKeyMax, checkValues } from '../defaults.ts';
import { badMasks, badMessage } from '../errors.ts';
import { MaskKey, maskBytesOf } from './masks.ts';
import {
  type Answer,
  areEqual,
  type Consortium,
  checkSites,
  readStatement,
  type Site,
  type Statement,
  signStatement,
} from './statement.ts';
import { contextOf } from './transcript.ts';

/** With the zeros at its end, and in whole words of 64 bits. */
const paddedLength = (values: number): number => values + (values % 2) + 2 * checkValues;

function addWords(total: Int32Array, bytes: Uint8Array, sign: 1 | -1): void {
  const words = new Int32Array(new Uint8Array(bytes).buffer);
  for (let at = 0; at < total.length; at++) (total[at] as number) += sign * (words[at] as number);
}

const spentStart = 'budget-spent';
const spentQuery = sha256(encodeCbor([spentStart]));

export class StepSums {
  readonly sites: readonly PeerId[];
  readonly bytesMax: number;
  readonly #consortium: Consortium;
  readonly #self: Site | undefined;
  readonly #newKey: () => MaskKey;
  /** Oldest first, and under one key. */
  readonly #held = new Map<PeerId, readonly Statement[]>();
  /** The sets of keys that have had a chain with our key. A second one would repeat its masks. */
  readonly #usedKeys = new Set<string>();
  /** With each other site, in this chain. */
  readonly #secrets = new Map<PeerId, Uint8Array>();
  readonly #unreachable = new Set<PeerId>();
  #key: MaskKey;
  #chain = 0;
  #own: { readonly answer: Answer; readonly length: number; sum?: Int32Array } | undefined;
  #change = Promise.withResolvers<void>();

  /** Vectors have up to so many `values`. Without `self`, the peer only relays. Throws `SecureError` `bad-sites`. */
  constructor(consortium: Consortium, values: number, self?: Site, newKey = (): MaskKey => new MaskKey()) {
    checkSites(consortium, self);
    this.sites = consortium.sites;
    this.bytesMax = 4 * paddedLength(values) + 1_024;
    // A statement of training is invalid for an exact sum, and the reverse.
    this.#consortium = { ...consortium, run: sha256(encodeCbor([consortium.run, 'steps'])) };
    this.#self = self;
    this.#newKey = newKey;
    this.#key = newKey();
    this.#publish(null);
  }

  /** Another number whenever a key has changed; `undefined` until all are known. */
  get chain(): number | undefined {
    return this.#held.size === this.sites.length ? this.#chain : undefined;
  }

  get absent(): readonly PeerId[] {
    return this.sites.filter((site) => !this.#held.has(site) || this.#unreachable.has(site));
  }

  /** The absent sites, or else those that lack this site's newest answer; at a relay, the furthest one. */
  get missing(): readonly PeerId[] {
    if (this.absent.length > 0) return this.absent;
    const newest = this.#newest();
    const [furthest] = newest
      .flatMap(({ answer }) => answer ?? [])
      .filter((answer) => areEqual(answer.context, contextOf(this.#consortium, newest, answer)))
      .sort((one, other) => other.step - one.step);
    const open = this.#own && !this.#own.sum ? this.#own.answer : furthest;
    return open ? this.sites.filter((site) => !this.#answerOf(site, open)) : [];
  }

  /** That of this site's newest answer, once all have given theirs. Throws `SecureError` `bad-masks`. */
  sum(): Int32Array | undefined {
    const own = this.#own;
    if (!own || own.sum) return own?.sum;
    const answers = this.sites.flatMap((site) => this.#answerOf(site, own.answer) ?? []);
    if (answers.length < this.sites.length) return undefined;
    const total = new Int32Array(paddedLength(own.length));
    for (const { masked } of answers) addWords(total, masked, 1);
    if (total.subarray(own.length).some(Boolean)) throw badMasks();
    own.sum = total.subarray(0, own.length);
    return own.sum;
  }

  /** Masks the chain's next vector. `start` names the parameters with which the chain began. */
  answer(start: string, vector: Int32Array): void {
    const [self, last] = [this.#self?.peer, this.#own];
    assert(self && this.chain !== undefined && (!last || last.sum), 'a site answers after the previous sum');
    const before = last?.sum ? [last.answer.context, hash('sha256', last.sum, 'buffer')] : [];
    const asked = { step: last ? last.answer.step + 1 : 0, query: sha256(encodeCbor([start, ...before])) };
    const context = contextOf(this.#consortium, this.#newest(), asked);
    const masked = new Int32Array(paddedLength(vector.length));
    masked.set(vector);
    for (const { site, key } of this.#newest()) {
      if (site === self) continue;
      const secret = this.#secrets.get(site) ?? (this.#key.secretWith(key) as Uint8Array);
      this.#secrets.set(site, secret);
      addWords(masked, maskBytesOf(secret, context, [self, site], masked.byteLength), self < site ? 1 : -1);
    }
    this.#own = {
      answer: { ...asked, context, masked: new Uint8Array(masked.buffer) },
      length: vector.length,
    };
    this.#publish(this.#own.answer);
  }

  /** Takes a new key, so that all sites begin a new chain. */
  renew(): void {
    this.#key = this.#newKey();
    this.#usedKeys.clear();
    this.#publish(null);
  }

  /** Leaves the chain, with an answer that no sum of gradients can include. Call it repeatedly: an answer needs all keys. */
  announceSpent(): void {
    if (this.chain === undefined || this.spent.some((site) => site === this.#self?.peer)) return;
    this.renew();
    this.answer(spentStart, Int32Array.of(0));
  }

  /** The sites whose privacy budget is spent. */
  get spent(): readonly PeerId[] {
    return this.#newest().flatMap(({ site, answer }) =>
      answer && areEqual(answer.query, spentQuery) ? [site] : [],
    );
  }

  statementsOf(site: PeerId): readonly Uint8Array[] {
    return this.#held.get(site)?.map(({ bytes }) => bytes) ?? [];
  }

  /** A site's statements must arrive in order; they may repeat. Throws `SecureError` `bad-message`. */
  take(site: PeerId, bytes: Uint8Array): void {
    const statement = readStatement(this.#consortium, bytes, { bytes: this.bytesMax, steps: Infinity });
    if (statement.site !== site || site === this.#self?.peer) throw badMessage('it is of another site');
    this.#hold(statement);
    this.#unreachable.delete(site);
  }

  /** Until its next statement. Its last one may have reached only some sites, and the others are not at fault. */
  lose(site: PeerId): void {
    this.#unreachable.add(site);
  }

  changed(): Promise<void> {
    return this.#change.promise;
  }

  #newest(): readonly Statement[] {
    return this.sites.flatMap((site) => this.#held.get(site)?.at(-1) ?? []);
  }

  #answerOf(site: PeerId, { context, masked }: Answer): Answer | undefined {
    return this.#held
      .get(site)
      ?.flatMap(({ answer }) => answer ?? [])
      .find((answer) => areEqual(answer.context, context) && answer.masked.length === masked.length);
  }

  #publish(answer: Answer | null): void {
    const self = this.#self;
    if (!self) return;
    const serial = 1 + (this.#held.get(self.peer)?.at(-1)?.serial ?? 0);
    const terms = { run: this.#consortium.run, site: self.peer, serial, key: this.#key.publicKey, answer };
    this.#hold(signStatement(terms, self));
  }

  #hold(statement: Statement): void {
    const last = this.#held.get(statement.site)?.at(-1);
    const continues = last && areEqual(last.key, statement.key);
    if (continues && statement.serial <= last.serial) return;
    if (!continues && !this.#key.secretWith(statement.key))
      throw badMessage(`the key of ${statement.site} has low order`);
    this.#held.set(statement.site, continues ? [last, statement] : [statement]);
    if (!continues) this.#beginChain();
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }

  #beginChain(): void {
    const keys = sha256(encodeCbor(this.#newest().map(({ key }) => key))).join();
    this.#chain++;
    this.#secrets.clear();
    this.#own = undefined;
    if (this.#usedKeys.has(keys) || this.#usedKeys.size >= chainsPerKeyMax) this.renew();
    else this.#usedKeys.add(keys);
  }
}
