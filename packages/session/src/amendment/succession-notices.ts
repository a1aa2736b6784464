/** The successions that a peer keeps and passes on: those that led to its run, and those of that run. */
import { encodeCbor, type PeerId } from '@murmuration/base';
import type { Notices } from '@murmuration/network';
import { type Succession, Successions, successionIn } from '@murmuration/protocol';
import { Deferred, type Pending } from '../task.ts';
import { successionExchangeMs } from './defaults.ts';
import type { AmendmentPorts, NamedRun } from './ports.ts';

export class SuccessionNotices {
  readonly #ports: AmendmentPorts;
  #followed: readonly Succession[] = [];
  /** Absent until the run's founders are known. */
  #current: Successions | undefined;

  constructor(ports: AmendmentPorts) {
    this.#ports = ports;
  }

  open(run: NamedRun): Successions {
    const { successions, hasRun, verify } = this.#ports;
    const stored = successions();
    this.#followed = stored.filter(({ successor }) => hasRun(successor));
    this.#current = new Successions({ ...run, verify });
    for (const succession of stored) this.#current.take(succession);
    return this.#current;
  }

  get #all(): readonly Succession[] {
    return [...this.#followed, ...(this.#current?.all ?? [])];
  }

  /** Volunteers cannot ask for a complete succession once their host has moved to a new secret. */
  get #audience(): readonly PeerId[] {
    const network = this.#ports.network();
    if (!network) return [];
    return [...network.connected(), ...(this.#current?.complete.length ? network.volunteers() : [])];
  }

  readonly notices: Notices = {
    list: () => this.#all.map((succession) => encodeCbor(succession)),
    take: (_, notices) =>
      notices.flatMap((notice) => successionIn(notice) ?? []).every((each) => this.take(each)),
  };

  /** False for a forgery. */
  take(succession: Succession): boolean {
    const result = this.#current?.take(succession);
    if (result !== 'new') return result !== 'forged';
    this.#ports.putSuccessions(this.#all);
    this.exchange();
    return true;
  }

  /** A peer that is slow or gone gets them when it connects again. */
  exchange(peers: readonly PeerId[] = this.#audience): Pending<void> {
    const { clock, network } = this.#ports;
    const done = new Deferred();
    const clearTimer = clock.at(clock.now() + successionExchangeMs, () => done.resolve());
    const exchanges = peers.flatMap((peer) => network()?.exchangeNotices(peer) ?? []);
    // One more call follows, so that an empty list settles, too.
    let open = exchanges.length + 1;
    const settle = (): void => {
      if (--open > 0) return;
      clearTimer();
      done.resolve();
    };
    for (const exchange of exchanges) exchange.then(settle, settle);
    settle();
    return done;
  }
}
