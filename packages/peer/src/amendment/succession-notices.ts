/** The successions that a peer keeps and passes on: those that led to its run, and those of that run. */
import { encodeCbor, type PeerId } from '@murmuration/base';
import type { NetworkComponents } from '@murmuration/network';
import type { PoolNetwork } from '@murmuration/network/internal';
import { type Succession, Successions, successionIn } from '@murmuration/protocol/internal';
import { type Store, verifySignature } from '@murmuration/store';
import { sleep, systemClock } from '../clock.ts';
import { successionExchangeMs } from '../defaults.ts';
import { storedSuccessions, successionsSetting } from '../ledger/stored-successions.ts';
import type { NamedRun } from './own-amendment.ts';

export class SuccessionNotices {
  readonly #store: Store;
  readonly #network: () => PoolNetwork | undefined;
  #followed: readonly Succession[] = [];
  /** Absent until the run's founders are known. */
  #current: Successions | undefined;

  constructor(store: Store, network: () => PoolNetwork | undefined) {
    this.#store = store;
    this.#network = network;
  }

  open(run: NamedRun): Successions {
    const stored = storedSuccessions(this.#store);
    const lineage = this.#store.lineage?.().map(({ runId }) => runId) ?? [];
    this.#followed = stored.filter(({ successor }) => lineage.includes(successor));
    this.#current = new Successions({ ...run, verify: verifySignature });
    for (const succession of stored) this.#current.take(succession);
    return this.#current;
  }

  get #all(): readonly Succession[] {
    return [...this.#followed, ...(this.#current?.all ?? [])];
  }

  /** Volunteers cannot ask for a complete succession once their host has moved to a new secret. */
  get #audience(): readonly PeerId[] {
    const network = this.#network();
    if (!network) return [];
    return [...network.connected(), ...(this.#current?.complete.length ? network.volunteers() : [])];
  }

  readonly notices: NonNullable<NetworkComponents['notices']> = {
    list: () => this.#all.map((succession) => encodeCbor(succession)),
    take: (_, notices) =>
      notices.flatMap((notice) => successionIn(notice) ?? []).every((each) => this.take(each)),
  };

  /** False for a forgery. */
  take(succession: Succession): boolean {
    const result = this.#current?.take(succession);
    if (result !== 'new') return result !== 'forged';
    this.#store.putSetting(successionsSetting, encodeCbor(this.#all));
    void this.exchange();
    return true;
  }

  /** A peer that is slow or gone gets them when it connects again. */
  async exchange(peers: readonly PeerId[] = this.#audience): Promise<void> {
    const done = new AbortController();
    const exchanges = peers.map((peer) => this.#network()?.exchangeNotices(peer));
    await Promise.race([
      Promise.allSettled(exchanges),
      sleep(systemClock, successionExchangeMs, done.signal),
    ]);
    done.abort();
  }
}
