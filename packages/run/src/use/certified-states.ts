import { join } from 'node:path';
import { type Cid, EngineError, genesisHeightOf, type RunConfig } from '@murmuration/base';
import { type CommonState, checkpointPosition, type StoredModel } from '@murmuration/engine';
import {
  applyStored,
  bestOf,
  bestReplay,
  isCertified,
  LedgerFollower,
  measuredRounds,
} from '@murmuration/peer';
import type { Block } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

export class CertifiedStates {
  readonly #run: { readonly run: RunConfig; readonly runId: Cid };
  readonly #store: Store;
  readonly #stored: StoredModel;
  readonly #ledger: LedgerFollower;
  #last: CommonState | undefined;
  #best: { readonly round: number | undefined; readonly state: CommonState | undefined } | undefined;

  constructor(run: { readonly run: RunConfig; readonly runId: Cid }, store: Store, stored: StoredModel) {
    this.#run = run;
    this.#store = store;
    this.#stored = stored;
    this.#ledger = new LedgerFollower(store, run);
  }

  /** As far as the deltas are kept. It continues from the state that it returned last, and leaves that unchanged. */
  newest(): CommonState {
    const last = this.#last;
    const certified = this.#store.lastHeight() ?? 0;
    if (last?.height === certified) return last;
    const isNear = last !== undefined && last.height >= (this.#store.newestSnapshot()?.height ?? 0);
    const state = this.#replayed(isNear ? { ...last, parameters: last.parameters.slice() } : this.#saved());
    // A provisional block may be abandoned.
    this.#last = state.height <= (this.#store.lastHeight() ?? 0) ? state : undefined;
    return state;
  }

  /** The best round that can be replayed, if it is better than the saved best state. Throws `PeerError` `no-best`. */
  best(): CommonState | undefined {
    const round = bestOf(measuredRounds(this.#store))?.round;
    if (this.#best && this.#best.round === round) return this.#best.state;
    const isSettled = (round ?? 0) <= (this.#store.lastHeight() ?? 0);
    const replay = bestReplay(this.#store, this.#run.run);
    const state =
      replay &&
      this.#replayed(this.#stored.stateIn({ ...replay.from, height: replay.from.round }), replay.blocks);
    if (state) replay.check(state.height);
    this.#best = isSettled ? { round, state } : undefined;
    return state;
  }

  #saved(): CommonState {
    const [store, { run, runId }] = [this.#store, this.#run];
    const snapshot = store.newestSnapshot();
    try {
      if (
        snapshot &&
        snapshot.height > genesisHeightOf(run) &&
        snapshot.height > (checkpointPosition(join(store.directory, 'engine'), runId)?.height ?? 0)
      )
        return this.#stored.stateIn(snapshot);
    } catch (error) {
      // It is damaged, or a newer one has just replaced it.
      if (!(error instanceof EngineError)) throw error;
    }
    return this.#stored.stateAt(store.lastHeight() ?? 0, (position) => isCertified(store, runId, position));
  }

  #replayed(
    state: CommonState,
    blocks: Iterable<Block> = this.#ledger.blocksAfter(state.height),
  ): CommonState {
    let { height } = state;
    for (const block of blocks) {
      if (!applyStored({ ...this.#run, store: this.#store }, block, state.parameters)) break;
      height = block.height;
    }
    return { ...state, height };
  }
}
