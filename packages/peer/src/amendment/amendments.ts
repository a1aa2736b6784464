/**
 * Follows a run's amendments. The running peer alternates between two calls: `arrive` moves the folder along the chain
 * as far as it is known, and `whenEnded` waits, while sessions train, for the next complete succession. The network stays
 * up throughout, since all runs of a chain share it.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Cid, RunConfig } from '@murmuration/base';
import { originOf } from '@murmuration/base/internal';
import type { PoolNetwork } from '@murmuration/network/internal';
import {
  differencesOf,
  isSameSuccession,
  nameSecret,
  type Succession,
  type Successions,
  successionTo,
  whyUnamendable,
} from '@murmuration/protocol/internal';
import type { Store } from '@murmuration/store';
import type { OwnAmendment } from '../commands/commands.ts';
import { amendmentEveryMs, lastRoundWaitMs, lostRoundsMax, oldNetworkMs } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { whyForbidden } from '../policy/check-policy.ts';
import { sleep } from '../sleep.ts';
import { hasSecret, linkedRun, nextTowards } from './linked-run.ts';
import { moveStore, type Successor } from './move.ts';
import { matchingSuccessor, type NamedRun, ownAmendment, signSuccession } from './own-amendment.ts';
import type { PendingAmendment } from './pending-amendment.ts';
import { SuccessionNotices } from './succession-notices.ts';

interface AmendmentsComponents {
  readonly store: Store;
  readonly signal: AbortSignal;
  network(): PoolNetwork | undefined;
  /** From the store, or from whoever has them. */
  settingsOf(runId: Cid): Promise<RunConfig>;
  /** Opens the network again, with the folder's secret. */
  reconnect(): Promise<void>;
  onEvent(event: PeerEvent): void;
}

interface Current extends NamedRun {
  readonly successions: Successions;
}

function checkSuccessor(
  current: NamedRun,
  succession: Succession,
  successor: RunConfig,
): asserts successor is Successor {
  const { follows } = successor;
  const continues =
    follows?.origin === originOf(current) &&
    isSameSuccession(succession, successionTo(follows.run, successor)) &&
    follows.height > (current.run.follows?.height ?? 0);
  const fixed = differencesOf(current.run, successor).find(({ follow }) => follow === 'never');
  const problem = continues
    ? (whyUnamendable(current.run) ?? (fixed && `${fixed.setting} cannot change`))
    : 'its settings continue another run or round';
  if (problem)
    throw new PeerError(
      `Cannot follow the founders' amendment ${succession.successor}: ${problem}. Update murmur, or ask the founders.`,
      { code: 'bad-amendment' },
    );
}

export class Amendments {
  readonly #components: AmendmentsComponents;
  readonly known: SuccessionNotices;
  /** Successions that this founder has compared with an approval. */
  readonly #compared = new Set<string>();
  readonly #startedMs = performance.now();
  #current: Current | undefined;
  #pending: PendingAmendment | undefined;

  constructor(components: AmendmentsComponents) {
    this.#components = components;
    this.known = new SuccessionNotices(components.store, components.network);
  }

  get pending(): PendingAmendment | undefined {
    return this.#pending;
  }

  /** Whether the peer must stay, although its run may have ended. */
  get isUnderWay(): boolean {
    const own = this.#current && ownAmendment(this.#components.store.directory, this.#current.runId);
    return own?.approved !== undefined || Boolean(this.#current?.successions.complete.length);
  }

  /** Resolves when the folder's run is one to take part in. */
  async arrive(): Promise<void> {
    const { store, signal, settingsOf } = this.#components;
    for (;;) {
      const runId = store.runId as Cid;
      const run = await settingsOf(runId);
      const current = { run, runId, successions: this.known.open({ run, runId }) };
      this.#current = current;
      this.#sign(current);
      await this.known.exchange();
      signal.throwIfAborted();
      if (current.successions.complete.length === 0 && !linkedRun(store)) break;
      while (store.runId === runId) {
        this.#report(await this.#move(current));
        if (store.runId === runId) await sleep(amendmentEveryMs, signal);
      }
    }
  }

  async whenEnded(): Promise<void> {
    const { store, signal } = this.#components;
    const current = this.#current as Current;
    let waitedMs = 0;
    for (;;) {
      const { approved, signed } = this.#sign(current);
      const [ended] = current.successions.complete;
      if (!ended)
        this.#report(approved && { needs: 'signatures', successors: signed ? [signed.successor] : [] });
      else if ((store.lastHeight() ?? 0) >= ended.height || waitedMs >= lastRoundWaitMs) return;
      else waitedMs += amendmentEveryMs;
      await sleep(amendmentEveryMs, signal);
    }
  }

  /** R603: A founder's peer signs the succession that its own ledger gives for the amendment that its owner has approved. */
  #sign(current: Current): OwnAmendment {
    const { store } = this.#components;
    const own = ownAmendment(store.directory, current.runId);
    const { approved, signed } = own;
    if (signed) this.known.take(signed);
    if (signed || !approved) return own;
    for (const succession of current.successions.all) {
      const { height } = succession;
      const pair = `${succession.successor} ${approved.signatures[0]?.signature}`;
      if (height > (store.lastHeight() ?? 0) || this.#compared.has(pair)) continue;
      this.#compared.add(pair);
      const successor = matchingSuccessor(store, current, approved, succession);
      if (!successor) continue;
      signSuccession(store, approved, successor);
      return this.#sign(current);
    }
    return own;
  }

  /** Moves to the next run, or returns what that needs of the owner. Joining by a link is consent to all runs up to the link's. */
  async #move(current: Current): Promise<PendingAmendment | undefined> {
    const { store, settingsOf, reconnect, onEvent } = this.#components;
    const own = this.#sign(current);
    const linked = linkedRun(store);
    const wanted = linked && (await nextTowards(linked, store, settingsOf));
    const candidates = current.successions.complete.filter(
      ({ successor }) => !wanted || successor === wanted,
    );
    const successors = candidates.map(({ successor }) => successor);
    const [succession, rival] = candidates;
    if (!succession) return undefined;
    if (rival) return { needs: 'choice', successors };
    if (!linked && !hasSecret(store, succession.secret)) {
      const secret = own.approved?.secret;
      if (!secret || nameSecret(secret) !== succession.secret) return { needs: 'link', successors };
      if (performance.now() - this.#startedMs < oldNetworkMs) return undefined;
      await this.known.exchange();
      store.putRunSecret(secret);
      await reconnect();
    }
    const runId = succession.successor;
    const signed = own.signed?.successor === runId ? own.successor : undefined;
    const successor = signed ?? (await settingsOf(runId));
    checkSuccessor(current, succession, successor);
    const changes = differencesOf(current.run, successor);
    const problem = !linked && whyForbidden(store.directory, runId, successor);
    if (problem) return { needs: 'policy', successors, problem };
    const hasConsent = linked || own.accepted === runId;
    const lost = successor.follows.back === undefined ? (store.lastHeight() ?? 0) - succession.height : 0;
    if (!hasConsent && lost > lostRoundsMax)
      return {
        needs: 'consent',
        successors,
        problem: `It discards this peer's last ${lost} rounds; export the model first.`,
      };
    if (!hasConsent && !signed && changes.some(({ follow }) => follow === 'consent'))
      return { needs: 'consent', successors };
    await moveStore(store, current.run, successor, linked !== undefined);
    const { height: round, back } = successor.follows;
    onEvent({ kind: 'amended', runId, round, back: back ?? null, changes });
    return undefined;
  }

  #report(pending: PendingAmendment | undefined): void {
    if (isDeepStrictEqual(pending, this.#pending)) return;
    this.#pending = pending;
    if (pending) this.#components.onEvent({ kind: 'amendment-pending', ...pending });
  }
}
