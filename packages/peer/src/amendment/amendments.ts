/** The follower of amendments over a real peer's store, network, policy and links. */
import {
  type Cid,
  encodeCbor,
  encodeRunConfig,
  type PeerId,
  type RunConfig,
  runIdOf,
} from '@murmuration/base';
import type { PoolNetwork } from '@murmuration/network';
import { differencesOf } from '@murmuration/protocol';
import {
  AmendmentFollower,
  type AmendmentPorts,
  Cancellation,
  Runner,
  type Task,
} from '@murmuration/session';
import { type Store, verifySignature } from '@murmuration/store';
import { whenFree } from '@murmuration/system';
import type { Clock } from '../clock.ts';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { storedSuccessions, successionsSetting } from '../ledger/stored-successions.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { whyForbidden } from '../policy/check-policy.ts';
import { isVolunteer } from '../pool/pool-role.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import type { Session } from '../session/session.ts';
import { surveyHead } from './head-survey.ts';
import { hasRun, hasSecret, linkedRun, nextTowards } from './linked-run.ts';
import { moveStore } from './move.ts';
import { forkAt, ownAmendment, signSuccession } from './own-amendment.ts';

interface Owner {
  readonly peer: PeerId;
  readonly trains: boolean;
  readonly isVolunteer: boolean;
}

/** R605: Whether the successor's settings change what this peer reveals, or to whom. */
function needsConsent(run: RunConfig, successor: RunConfig, owner: Owner): boolean {
  if (!owner.trains) return false;
  // A member's deltas reach everybody, a volunteer's only its host.
  if (owner.isVolunteer && successor.founders.includes(owner.peer)) return true;
  return differencesOf(run, successor).some(({ follow }) => follow === 'consent');
}

interface AmendmentsComponents {
  readonly store: Store;
  readonly clock: Clock;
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

function portsOf(components: AmendmentsComponents): AmendmentPorts {
  const { store, clock, config, settingsOf, reconnect, onEvent } = components;
  return {
    ...components,
    verify: verifySignature,
    runId: () => store.runId as Cid,
    hasRun: (runId) => hasRun(store, runId),
    lastHeight: () => store.lastHeight() ?? 0,
    forkAt: (run, height) => forkAt(store, run, height),
    successions: () => storedSuccessions(store),
    putSuccessions: (successions) => store.putSetting(successionsSetting, encodeCbor(successions)),
    own: (runId) => ownAmendment(store.directory, runId, clock),
    sign: (approved, successor) => signSuccession(store, approved, successor, [], clock),
    badAmendment: (message) => new PeerError(message, { code: 'bad-amendment' }),
    onPending: (pending) => onEvent({ kind: 'amendment-pending', ...pending }),
    surveyHead: (run, request, peers) => surveyHead(run, request, peers, components),
    nextLinked() {
      const linked = linkedRun(store);
      return linked && nextTowards(linked, store, settingsOf);
    },
    secret: {
      has: (name) => hasSecret(store, name),
      change(secret) {
        store.putRunSecret(secret);
        return reconnect();
      },
    },
    async review(run, { run: successor, runId }) {
      // The owner's review and the other peers read them, also while this peer waits.
      if (!store.hasBlob(runId)) await store.putBlob(runId, encodeRunConfig(successor));
      const { peer } = store.identity;
      const owner = { peer, trains: trainsWith(config), isVolunteer: isVolunteer(run, store, config) };
      // A first join is consent to the settings of the chain so far.
      const asksOwner = store.hasBlob(run.model.graph) && needsConsent(run, successor, owner);
      return { problem: whyForbidden(store.directory, runId, successor), asksOwner };
    },
    async move(run, successor) {
      await moveStore(store, run, successor, linkedRun(store) !== undefined);
      const { height: round, back = null } = successor.follows;
      const changes = differencesOf(run, successor);
      onEvent({ kind: 'amended', runId: runIdOf(successor), round, back, changes });
    },
  };
}

export class Amendments extends AmendmentFollower {
  readonly #signal: AbortSignal;
  readonly #stopped = new Cancellation();

  constructor(components: AmendmentsComponents) {
    super(portsOf(components));
    this.#signal = components.signal;
    this.#signal.addEventListener('abort', () => this.#stopped.cancel());
  }

  arrive(): Promise<void> {
    return this.#run(() => this.arrival(this.#stopped));
  }

  whenEnded(): Promise<void> {
    return this.#run(() => this.end(this.#stopped));
  }

  /** After a held file a task begins again, as it does after a crash. */
  async #run(begin: () => Task): Promise<void> {
    await whenFree(
      () => new Promise<void>((resolve, reject) => new Runner(reject).run(begin()).then(resolve, reject)),
    );
    this.#signal.throwIfAborted();
  }
}

export function attachAmendments(peer: PeerScope): ProcessAttachment {
  const amendments = new Amendments({ ...peer, signal: peer.life.signal });
  return {
    notices: amendments.notices,
    beforeRun: () => amendments.arrive(),
    whenRunEnds: () => amendments.whenEnded(),
    onSession: () => amendments.applyHold(),
    status: () => amendments.pending && { amendment: amendments.pending },
    lingerMs: () => (amendments.isUnderWay ? Number.POSITIVE_INFINITY : 0),
    handle({ kind }) {
      if (kind === 'amendment-pending') peer.saveStatus('now');
      if (kind === 'amended') peer.saveStatus('soon');
    },
  };
}
