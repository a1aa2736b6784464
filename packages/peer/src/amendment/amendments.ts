/**
 * Follows a run's amendments. The running peer alternates between two calls: `arrive` moves the folder along the chain
 * as far as it is known, and `whenEnded` waits, while sessions train, for the next complete succession. The network stays
 * up throughout, since all runs of a chain share it.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Cid, encodeRunConfig, type RunConfig } from '@murmuration/base';
import { originOf } from '@murmuration/base/internal';
import { joinNotices, type NetworkComponents } from '@murmuration/network';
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
import { sleep, systemClock } from '../clock.ts';
import type { OwnAmendment } from '../commands/commands.ts';
import { amendmentEveryMs, approvalMs, holdLeaseMs, lastRoundWaitMs, oldNetworkMs } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { whyForbidden } from '../policy/check-policy.ts';
import { isVolunteer } from '../pool/pool-role.ts';
import type { Session } from '../session/session.ts';
import { needsConsent } from './consent.ts';
import { surveyHead } from './head-survey.ts';
import { hasSecret, linkedRun, nextTowards } from './linked-run.ts';
import { moveStore, type Successor } from './move.ts';
import { forkAt, matchingSuccessor, type NamedRun, ownAmendment, signSuccession } from './own-amendment.ts';
import type { PendingAmendment } from './pending-amendment.ts';
import { RoundHold } from './round-hold.ts';
import { SuccessionNotices } from './succession-notices.ts';

interface AmendmentsComponents {
  readonly store: Store;
  readonly signal: AbortSignal;
  readonly config: PeerConfig;
  session(): Pick<Session, 'hold' | 'view'> | undefined;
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
  readonly notices: NonNullable<NetworkComponents['notices']>;
  readonly #hold = new RoundHold();
  #wasHeld = false;
  #requestedMs = Number.NEGATIVE_INFINITY;
  /** Successions that this founder has compared with an approval. */
  readonly #compared = new Set<string>();
  readonly #startedMs = performance.now();
  #current: Current | undefined;
  #pending: PendingAmendment | undefined;

  constructor(components: AmendmentsComponents) {
    this.#components = components;
    this.known = new SuccessionNotices(components.store, components.network);
    this.notices = joinNotices(this.known.notices, this.#hold.notices, {
      list: () => [],
      take: () => {
        this.applyHold();
        return true;
      },
    });
  }

  /** Also call it for each new session. */
  applyHold(): void {
    const isHeld = this.#hold.isHeld || Boolean(this.#current?.successions.complete.length);
    if (isHeld || this.#wasHeld) this.#components.session()?.hold(isHeld);
    this.#wasHeld = isHeld;
  }

  get pending(): PendingAmendment | undefined {
    return this.#pending;
  }

  /** Whether the peer must stay, although its run may have ended. */
  get isUnderWay(): boolean {
    const own = this.#current && ownAmendment(this.#components.store.directory, this.#current.runId);
    return own?.approved !== undefined || this.#wasHeld;
  }

  /** Resolves when the folder's run is one to take part in. */
  async arrive(): Promise<void> {
    const { store, signal, settingsOf } = this.#components;
    for (;;) {
      const runId = store.runId as Cid;
      const run = await settingsOf(runId);
      const current = { run, runId, successions: this.known.open({ run, runId }) };
      this.#current = current;
      this.#hold.open(current);
      this.#sign(current);
      await this.known.exchange();
      signal.throwIfAborted();
      if (current.successions.complete.length === 0 && !linkedRun(store)) break;
      while (store.runId === runId) {
        this.#report(await this.#move(current));
        if (store.runId === runId) await sleep(systemClock, amendmentEveryMs, signal);
      }
    }
  }

  async whenEnded(): Promise<void> {
    const { store, signal } = this.#components;
    const current = this.#current as Current;
    let waitedMs = 0;
    for (;;) {
      const own = this.#sign(current);
      const { approved, signed } = own;
      await this.#holdRounds(current, own);
      const [ended] = current.successions.complete;
      if (!ended)
        this.#report(approved && { needs: 'signatures', successors: signed ? [signed.successor] : [] });
      else if ((store.lastHeight() ?? 0) >= ended.height || waitedMs >= lastRoundWaitMs) return;
      else waitedMs += amendmentEveryMs;
      await sleep(systemClock, amendmentEveryMs, signal);
    }
  }

  /** R607: While `murmur amend` asks for it, and from this founder's signature on, unless the signatures have split. */
  async #holdRounds(current: Current, { hold, signed, approvedMs = 0 }: OwnAmendment): Promise<void> {
    const { store, signal, session } = this.#components;
    const network = this.#components.network();
    const isAsked = hold !== undefined && Math.abs(Date.now() - hold.renewedMs) < holdLeaseMs;
    const { all, complete } = current.successions;
    const requests = signed ? all.length === 1 && Date.now() - approvedMs < approvalMs : isAsked;
    const isRenewed = requests && (isAsked || performance.now() - this.#requestedMs > holdLeaseMs / 3);
    const isDue = isRenewed || requests !== this.#hold.requests;
    this.#hold.requests = requests;
    this.applyHold();
    if (!isDue || !network || complete.length > 0) return;
    this.#requestedMs = performance.now();
    const { voters = [] } = session()?.view ?? forkAt(store, current, store.lastHeight() ?? 0)?.state ?? {};
    const peers = network
      .connected()
      .filter((peer) => voters.includes(peer) || current.run.founders.includes(peer));
    await this.known.exchange(peers);
    signal.throwIfAborted();
    if (isAsked)
      await surveyHead(current, hold.request, peers, { store, network, signal, view: () => session()?.view });
  }

  /** A link is consent to the settings of all runs up to its own, and a first join to those of the chain so far. */
  #asksOwner({ run }: Current, successor: RunConfig): boolean {
    const { store, config } = this.#components;
    const owner = {
      peer: store.identity.peer,
      trains: trainsWith(config),
      isVolunteer: isVolunteer(run, store, config),
    };
    const hasTakenPart = store.hasBlob(run.model.graph);
    return hasTakenPart && !linkedRun(store) && needsConsent(run, successor, owner);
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

  /** Moves to the next run, or returns what that needs of the owner. */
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
    // The owner's review and the other peers read them, also while this peer waits.
    if (signed && !store.hasBlob(runId)) await store.putBlob(runId, encodeRunConfig(signed));
    const changes = differencesOf(current.run, successor);
    const problem = !linked && whyForbidden(store.directory, runId, successor);
    if (problem) return { needs: 'policy', successors, problem };
    if (own.accepted !== runId) {
      // No founder has reviewed the loss of these rounds, not even for a roll-back.
      const lost = (store.lastHeight() ?? 0) - succession.height;
      const rounds = lost === 1 ? 'round' : `${lost} rounds`;
      if (lost > 0)
        return {
          needs: 'consent',
          successors,
          problem: `It discards this peer's last ${rounds}, which its signer lacked; export the model first.`,
        };
      if (!signed && this.#asksOwner(current, successor)) return { needs: 'consent', successors };
    }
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
