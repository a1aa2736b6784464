/**
 * A run's sums, one after another, at one peer. The state is each site's newest statement, and the transcripts of the finished
 * sums. Peers copy from their neighbors what they lack, in any order and any number of times; a coordinator does nothing else.
 *
 * A site's owner calls `answer` for the open step. The vector is masked once all keys are known, and again when a site
 * comes back with a new key. No timer exists, because nothing is ever tried without a site.
 */
import { assert, encodeCbor, type PeerId, sha256 } from '@murmuration/base';
import { checkValues, queryBytesMax, sumsMax, valuesMax } from '../defaults.ts';
import { badMessage, SecureError } from '../errors.ts';
import { addTo, MaskKey, maskOf } from './masks.ts';
import {
  type Answer,
  areEqual,
  type Consortium,
  checkSites,
  readStatement,
  type Site,
  type Statement,
  signStatement,
  supersedes,
} from './statement.ts';
import { contextOf, openTranscript, type Sum, sumOf } from './transcript.ts';

export class SecureSums {
  readonly #consortium: Consortium;
  readonly #self: Site | undefined;
  readonly #key: MaskKey;
  readonly #statements = new Map<PeerId, Statement>();
  readonly #sums: Sum[] = [];
  /** The hash of the vector, by the hash of step and query. Two vectors under one mask would reveal their difference. */
  readonly #answered = new Map<string, string>();
  #open: (Pick<Answer, 'step' | 'query'> & { readonly values: BigInt64Array }) | undefined;

  /** Without `self`, the peer only relays. Throws `SecureError` `bad-sites`. */
  constructor(consortium: Consortium, self?: Site, key: MaskKey = new MaskKey()) {
    checkSites(consortium, self);
    this.#consortium = consortium;
    this.#self = self;
    this.#key = key;
    this.#publish(null);
  }

  /** Their number is the open step. */
  get sums(): readonly Sum[] {
    return this.#sums;
  }

  /** In the order of the list. */
  get statements(): readonly Statement[] {
    return this.#consortium.sites.flatMap((site) => this.#statements.get(site) ?? []);
  }

  /** The sites without a key, or else those that have not answered the open step under the current keys. */
  get missing(): readonly PeerId[] {
    const { statements } = this;
    const keyless = this.#consortium.sites.filter((site) => !this.#statements.has(site));
    if (keyless.length > 0) return keyless;
    const isCurrent = (answer: Answer | null): boolean =>
      answer?.step === this.#sums.length &&
      areEqual(answer.context, contextOf(this.#consortium, statements, this.#open ?? answer));
    return statements.filter(({ answer }) => !isCurrent(answer)).map(({ site }) => site);
  }

  /** Ignored unless the step is open. Throws `SecureError` `other-answer`, `bad-masks`. */
  answer(step: number, query: Uint8Array, vector: BigInt64Array): void {
    assert(
      step < sumsMax && query.length <= queryBytesMax && vector.length <= valuesMax,
      'a query keeps the limits',
    );
    if (step !== this.#sums.length) return;
    const values = new BigInt64Array(vector.length + checkValues);
    values.set(vector);
    const [asked, given] = [
      sha256(encodeCbor([step, query])).join(),
      sha256(new Uint8Array(values.buffer)).join(),
    ];
    if ((this.#answered.get(asked) ?? given) !== given)
      throw new SecureError(
        "Cannot answer the query again: this site's figures have changed, and two sums would reveal the change. Restore the data.",
        { code: 'other-answer' },
      );
    this.#answered.set(asked, given);
    this.#open = { step, query, values };
    this.#advance();
  }

  /** Throws `SecureError` `bad-message`, `bad-masks`. */
  takeStatement(bytes: Uint8Array): void {
    const statement = readStatement(this.#consortium, bytes);
    const { site, serial, key } = statement;
    const known = this.#statements.get(site);
    if (known && !supersedes(statement, known)) return;
    if (!this.#key.secretWith(key)) throw badMessage(`the key of ${site} has low order`);
    // An earlier process of this site had counted further.
    if (site === this.#self?.peer) this.#publish(known?.answer ?? null, serial);
    else this.#statements.set(site, statement);
    this.#advance();
  }

  /** Ignored unless it is of the open step. Throws as `takeStatement`. */
  takeTranscript(bytes: Uint8Array): void {
    this.#finish(openTranscript(this.#consortium, bytes));
    this.#advance();
  }

  #finish(sum: Sum | undefined): void {
    if (sum?.step !== this.#sums.length) return;
    this.#sums.push(sum);
    this.#open = undefined;
  }

  #advance(): void {
    if (this.#statements.size < this.#consortium.sites.length) return;
    this.#mask();
    this.#finish(sumOf(this.#consortium, this.statements));
  }

  #mask(): void {
    const [open, self] = [this.#open, this.#self?.peer];
    if (!open || !self) return;
    const { step, query, values } = open;
    const context = contextOf(this.#consortium, this.statements, open);
    const sent = this.#statements.get(self)?.answer;
    if (sent && areEqual(sent.context, context)) return;
    const masked = values.slice();
    for (const { site, key } of this.statements)
      if (site !== self)
        addTo(masked, maskOf(this.#key.secretWith(key) as Uint8Array, context, [self, site], masked.length));
    this.#publish({ step, query, context, masked: new Uint8Array(masked.buffer) });
  }

  #publish(answer: Answer | null, after?: number): void {
    const self = this.#self;
    if (!self) return;
    const serial = 1 + (after ?? this.#statements.get(self.peer)?.serial ?? 0);
    const terms = { run: this.#consortium.run, site: self.peer, serial, key: this.#key.publicKey, answer };
    this.#statements.set(self.peer, signStatement(terms, self));
  }
}
