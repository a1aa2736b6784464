/** The follower of amendments over a real peer's store, network, policy and links. */
import {
  type Cid,
  encodeCbor,
  encodeRunConfig,
  type PeerId,
  type RunConfig,
  runIdOf,
} from '@murmuration/base';
import { differencesOf } from '@murmuration/protocol';
import {
  AmendmentFollower,
  type AmendmentPorts,
  Cancellation,
  Runner,
  type Task,
} from '@murmuration/session';
import { verifySignature } from '@murmuration/store';
import { whenFree } from '@murmuration/system';
import { PeerError } from '../errors.ts';
import { storedSuccessions, successionsSetting } from '../ledger/stored-successions.ts';
import { trainsWith } from '../peer-config.ts';
import { whyForbidden } from '../policy/check-policy.ts';
import { isVolunteer } from '../pool/pool-role.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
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

function portsOf(components: PeerScope): AmendmentPorts {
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

export function attachAmendments(peer: PeerScope): ProcessAttachment {
  const { signal } = peer.life;
  const amendments = new AmendmentFollower(portsOf(peer));
  const stopped = new Cancellation();
  signal.addEventListener('abort', () => stopped.cancel());

  /** After a held file a task begins again, as it does after a crash. */
  async function perform(begin: () => Task): Promise<void> {
    await whenFree(
      () => new Promise<void>((resolve, reject) => new Runner(reject).run(begin()).then(resolve, reject)),
    );
    signal.throwIfAborted();
  }

  return {
    notices: amendments.notices,
    beforeRun: () => perform(() => amendments.arrival(stopped)),
    whenRunEnds: () => perform(() => amendments.end(stopped)),
    onSession: () => amendments.applyHold(),
    status: () => amendments.pending && { amendment: amendments.pending },
    lingerMs: () => (amendments.isUnderWay ? Number.POSITIVE_INFINITY : 0),
    handle({ kind }) {
      if (kind === 'amendment-pending') peer.saveStatus('now');
      if (kind === 'amended') peer.saveStatus('soon');
    },
  };
}
