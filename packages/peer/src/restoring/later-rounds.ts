/**
 * R353: A run's only member certifies rounds by itself, so a restored one would sign anew those that its backup lacks. It
 * therefore pauses, which also holds its rounds, and asks everybody who connects. The replica verifies what they send.
 */
import type { PeerId } from '@murmuration/base';
import { laterRounds } from '../defaults.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import type { PeerScope, ProcessAttachment, RunAttachment, RunScope } from '../running/attachment.ts';
import { hasHandOvers } from '../session/hand-over.ts';
import type { Session } from '../session/session.ts';
import { clearRestorePoint, openRestorePoint, type RestorePoint, withFollowers } from './restore-point.ts';

export interface LaterRoundsInit {
  /** Whether the owner gives up the rounds after the backup. */
  readonly fork: boolean | undefined;
}

export function attachLaterRounds(
  { fork }: LaterRoundsInit,
  peer: PeerScope,
  rest: Pick<LimitsWatch, 'note'>,
): ProcessAttachment {
  let point = openRestorePoint(peer.store);
  const end = (): undefined => {
    clearRestorePoint(peer.store);
    point = undefined;
    peer.network()?.fetchFromVolunteers(false);
    rest.note({ reason: 'restored' }, false);
  };
  return {
    onNetwork: (network) => network.fetchFromVolunteers(point !== undefined),
    onRun(scope) {
      if (!point) return undefined;
      const { sites, pools } = scope.run;
      // A round of a study needs every site. A pool may have found its first volunteer after the backup.
      const takesTurns = peer.handsOver && hasHandOvers(scope.run);
      const mayLack = point.isBackup || point.hadFollowers || takesTurns || (pools && peer.config.pool);
      if (fork || sites || !mayLack) return end();
      rest.note({ reason: 'restored' }, true);
      const search = new RoundSearch(point, takesTurns, scope, peer);
      return { look: () => point && search.look() === 'over' && end() } satisfies RunAttachment;
    },
  };
}

class RoundSearch {
  #point: RestorePoint;
  /** Any guest may have inherited the vote since the backup, and is seldom online. */
  readonly #takesTurns: boolean;
  readonly #scope: RunScope;
  readonly #peer: PeerScope;
  /** When each connected peer is asked next. */
  #dueMs = new Map<PeerId, number>();
  readonly #asking = new Set<PeerId>();
  /** Followers that have no later round. A newcomer's answer proves nothing. */
  readonly #witnesses = new Set<PeerId>();
  #known = -1;
  #newsMs = 0;

  constructor(point: RestorePoint, takesTurns: boolean, scope: RunScope, peer: PeerScope) {
    this.#point = point;
    this.#takesTurns = takesTurns;
    this.#scope = scope;
    this.#peer = peer;
  }

  look(): 'over' | 'waiting' {
    const [session, nowMs] = [this.#peer.session(), this.#peer.clock.now()];
    if (!session) return 'waiting';
    const { known, final, voters, phase, guests = [] } = session.view;
    if (this.#takesTurns && this.#known < 0)
      this.#point = withFollowers(this.#point, guests, this.#peer.store);
    if (known !== this.#known) [this.#known, this.#newsMs] = [known, nowMs];
    // An amendment continues the search in its run.
    const isSettled = final.height >= known && phase !== 'syncing' && !session.isHeld;
    const hasOthers = voters.some((voter) => voter !== this.#peer.store.identity.peer);
    if (isSettled && (hasOthers || phase === 'ended' || this.#hasHeardEnough(nowMs))) return 'over';
    this.#askAround(session, nowMs);
    return 'waiting';
  }

  #hasHeardEnough(nowMs: number): boolean {
    const { height, followers, hadFollowers, isBackup } = this.#point;
    const { pools, trusted } = this.#scope.run;
    const [hasNews, hasWitness] = [this.#known > height, this.#witnesses.size > 0];
    if (isBackup && !hasNews && !hasWitness) return false;
    if (this.#takesTurns && !hadFollowers && !isBackup) return true;
    // A pool that has continued has other volunteers than its backup knows.
    if (hasWitness && followers.every((peer) => this.#witnesses.has(peer)) && !(pools && hasNews))
      return true;
    // A trusted run continues with whoever is online.
    const mayContinue =
      hasNews || hasWitness || !hadFollowers || (trusted !== undefined && !this.#takesTurns);
    return mayContinue && nowMs - this.#newsMs >= laterRounds.graceMs;
  }

  #askAround(session: Session, nowMs: number): void {
    const { network } = this.#scope;
    const peers = [...network.connected(), ...network.volunteers()];
    this.#dueMs = new Map(peers.map((peer) => [peer, this.#dueMs.get(peer) ?? 0]));
    const due = [...this.#dueMs].filter(([peer, dueMs]) => dueMs <= nowMs && !this.#asking.has(peer));
    for (const [peer] of due
      .sort(([, a], [, b]) => a - b)
      .slice(0, laterRounds.asksMax - this.#asking.size)) {
      this.#asking.add(peer);
      this.#dueMs.set(peer, nowMs);
      void this.#ask(session, peer)
        .catch(() => undefined)
        .finally(() => this.#asking.delete(peer));
    }
  }

  async #ask(session: Session, from: PeerId): Promise<void> {
    const { network, life } = this.#scope;
    const { followers, hadFollowers } = this.#point;
    // They bring the amendments that the backup lacks.
    await network.exchangeNotices(from).catch(() => undefined);
    const request = { countMax: laterRounds.entriesMax, signal: life.signal };
    const entries = await network.fetchEntries(from, session.view.known + 1, request);
    if (entries.length > 0) return session.loop.post({ kind: 'synced', from, entries });
    this.#dueMs.set(from, Number.POSITIVE_INFINITY);
    if (followers.length > 0 ? !followers.includes(from) : !hadFollowers) return;
    if (this.#witnesses.size === 0) this.#newsMs = this.#peer.clock.now();
    this.#witnesses.add(from);
  }
}
