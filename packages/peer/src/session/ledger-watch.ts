/** A session's care for a long ledger: it indexes and prunes it in the background, and skips ahead when far behind. */
import type { PeerId } from '@murmuration/base';
import type { NamedRun } from '@murmuration/session';
import { StoreError } from '@murmuration/store';
import { sleep } from '../clock.ts';
import { indexSliceMs, returnRoundsMax, skipAskEveryMs, skipStalledMs } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { skipAhead } from '../fetching/skip-ahead.ts';
import { LedgerIndexer } from '../ledger/ledger-indexer.ts';
import { pruneLedger } from '../pruning/prune-ledger.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';

export class LedgerWatch implements EngineAttachment {
  readonly #named: NamedRun;
  readonly #scope: EngineScope;
  readonly #running = new Set<string>();
  readonly #askedMs = new Map<PeerId, number>();
  #indexer: LedgerIndexer | undefined;
  #progress = { height: -1, timeMs: 0 };
  #missingRound: number | undefined;

  constructor(scope: EngineScope) {
    this.#named = { run: scope.run, runId: scope.runId };
    this.#scope = scope;
  }

  look(): void {
    this.#spawn('index', () => this.#index());
    this.#spawn('skip', () => this.#skip());
  }

  #spawn(name: string, task: () => Promise<void>): void {
    if (this.#running.has(name) || this.#scope.signal.aborted) return;
    this.#running.add(name);
    void task()
      .catch((error: unknown) => {
        if (!(error instanceof StoreError && error.code === 'disk-full')) this.#scope.life.fail(error);
        this.#indexer = undefined;
      })
      .finally(() => this.#running.delete(name));
  }

  async #index(): Promise<void> {
    const { store, clock, signal } = this.#scope;
    this.#indexer ??= new LedgerIndexer(store, this.#named);
    const indexer = this.#indexer;
    let sinceMs = clock.now();
    while (indexer.advance() || pruneLedger(store, this.#named)) {
      if (clock.now() - sinceMs < indexSliceMs) continue;
      await sleep(clock, indexSliceMs, signal);
      sinceMs = clock.now();
    }
  }

  /** A ledger that stands still may lack entries that all neighbors have pruned. */
  async #skip(): Promise<void> {
    const { network, clock, view, life, onEvent } = this.#scope;
    const { known, behind, final, opens } = view();
    const nowMs = clock.now();
    if (known !== this.#progress.height) this.#progress = { height: known, timeMs: nowMs };
    if (behind <= returnRoundsMax && nowMs - this.#progress.timeMs < skipStalledMs) return;
    for (const [peer, timeMs] of this.#askedMs)
      if (nowMs - timeMs > skipAskEveryMs) this.#askedMs.delete(peer);
    const peer = network.connected().find((one) => !this.#askedMs.has(one));
    if (!peer) return;
    this.#askedMs.set(peer, nowMs);
    const mayBeginAt = (height: number): boolean => {
      if (height <= Math.max(view().head.height, view().known)) return false;
      life.fail(new PeerError(`The ledger continues at round ${height}.`, { code: 'skipped-ahead' }));
      return true;
    };
    const onMissing = (round: number): void => {
      if (round !== this.#missingRound) onEvent({ kind: 'entries-missing', round });
      this.#missingRound = round;
    };
    await skipAhead(
      {
        ...this.#named,
        peer,
        roundsMax: returnRoundsMax,
        known: { height: final.height, opened: opens.opened },
      },
      { ...this.#scope, mayBeginAt, onMissing },
    );
  }
}
