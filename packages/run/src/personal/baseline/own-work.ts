import { type PeerId, skippedRoundsOf, tokensPerStep } from '@murmuration/base';
import { type StoredRun, storedChain } from '@murmuration/peer';
import { type Contribution, readLedgerEntry } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

/** What a peer contributed to one round. */
export interface OwnWork {
  readonly round: number;
  /** Inner steps. */
  readonly steps: number;
  /** As in `ReplicaView`, had the run begun with this peer and had no other. */
  readonly schedule: { readonly round: number; readonly samples?: number };
  readonly contribution: Contribution;
}

const entriesAtOnce = 64;

/** Reads what a peer has contributed, one after another, while the ledger grows. It skips what was rolled back. */
export class OwnWorkReader {
  readonly #store: Store;
  readonly #self: PeerId;
  readonly #after: number;
  readonly #found: OwnWork[] = [];
  #round = 0;
  #last: OwnWork | undefined;
  /** Rounds of the schedule before the peer came. */
  #missed: number | undefined;
  #restartedAt: number | undefined;

  /** Of the rounds after `round`. */
  constructor(store: Store, { self, round }: { readonly self: PeerId; readonly round: number }) {
    this.#store = store;
    this.#self = self;
    this.#after = round;
  }

  /** The next contribution, which stays the next one until `take`; `undefined` where there is none so far. */
  next(): OwnWork | undefined {
    for (const stored of this.#found.length === 0 ? storedChain(this.#store) : [])
      while (this.#found.length === 0 && this.#read(stored));
    return this.#found[0];
  }

  /** Returns whether the run had further entries. */
  #read(stored: StoredRun): boolean {
    const { run, runId, store, first, last } = stored;
    // A peer that came late, or slept for long, lacks the rounds before.
    const from = Math.max(this.#round + 1, (runId === store.runId && store.firstHeight()) || first + 1);
    const entries = from > last ? [] : store.chainEntries(from, Math.min(entriesAtOnce, last - from + 1));
    // An external trainer may take more tokens in a step than the baseline does.
    const stepsOf = ({ steps, tokens }: Contribution): number =>
      Math.max(steps, Math.round(tokens / tokensPerStep(run)));
    for (const { height, bytes } of entries) {
      const own = readLedgerEntry(bytes, runId)
        .contributions.filter(({ author }) => author === this.#self)
        .sort((a, b) => b.sequence - a.sequence);
      const steps = own.reduce((sum, each) => sum + stepsOf(each), 0);
      if (own[0]) {
        this.#addUnlisted(stored, height, own.at(-1) as Contribution);
        this.#add(stored, { round: height, steps, contribution: own[0] });
      }
      this.#round = height;
    }
    return entries.length > 0;
  }

  /** Sequence numbers show the deltas that have expired, or whose entries were pruned. Their work is in the model, too. */
  #addUnlisted(stored: StoredRun, height: number, contribution: Contribution): void {
    const before = this.#last && this.#last.round > stored.first ? this.#last : undefined;
    const count = Math.min(
      contribution.sequence - (before?.contribution.sequence ?? 0),
      height - (before?.round ?? stored.first),
    );
    for (let round = height - count + 1; round < height; round++)
      this.#add(stored, { round, steps: stored.run.round.steps, contribution });
  }

  #add({ run, first }: StoredRun, work: Omit<OwnWork, 'schedule'>): void {
    const base = work.round - 1;
    const before = this.#last?.contribution.testimony;
    this.#missed ??= base - skippedRoundsOf(run);
    const began =
      'restarts' in run.inner.schedule
        ? Math.max(first, this.#restartedAt ?? base)
        : this.#missed + skippedRoundsOf(run);
    const samples = run.aggregation.weights === 'samples' && before && { samples: before.text };
    // R149.
    if (!before || (before.improving === false && work.contribution.testimony?.improving))
      this.#restartedAt = work.round;
    this.#last = { ...work, schedule: { round: base - began, ...samples } };
    if (work.round > this.#after) this.#found.push(this.#last);
  }

  take(): void {
    this.#found.shift();
  }
}
