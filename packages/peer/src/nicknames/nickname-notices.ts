/**
 * The nicknames of a run's peers, which travel as notices. Anybody can make keys and sign nicknames, so receiving only
 * changes a bounded table. Saving, events and forwarding wait for the next `look`, and share its budgets.
 */

import { type Cid, type PeerId, problemOfNickname, runDigest } from '@murmuration/base';
import type { Network, Notices } from '@murmuration/network';
import { isNicknameAuthentic, type Nickname, parseNickname, signNickname } from '@murmuration/protocol';
import { type Store, verifySignature } from '@murmuration/store';
import type { Admission } from '../connecting/admission.ts';
import { statementIn } from '../connecting/read-notices.ts';
import { nicknameBytesPerLook, nicknameChecksPerLook, nicknamesMax } from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { loadNicknames, saveNicknames } from './stored-nicknames.ts';

interface NicknameNoticesInit {
  readonly runId: Cid;
  /** This peer's own; `null`: none. */
  readonly nickname: string | null;
}

interface NicknameNoticesComponents {
  readonly store: Pick<Store, 'identity' | 'getSetting' | 'putSetting'>;
  network(): Pick<Network, 'connected' | 'exchangeNotices'> | undefined;
  /** Members and guests, as far as they are known. */
  participants(): readonly PeerId[];
  isExcluded(peer: PeerId): boolean;
  onEvent(event: PeerEvent): void;
}

interface Known extends Nickname {
  readonly bytes: Uint8Array;
}

/** `undefined` for a notice of another kind. */
function read(bytes: Uint8Array): Known | undefined {
  // A copy: a view would keep the whole message in memory.
  return statementIn(Uint8Array.from(bytes), (own) => ({ ...parseNickname(own), bytes: own }));
}

export class NicknameNotices {
  readonly #run: Uint8Array;
  readonly #nickname: string;
  readonly #components: NicknameNoticesComponents;
  readonly #known = new Map<PeerId, Known>();
  /** As the events have reported them. */
  readonly #reported = new Map<PeerId, string>();
  /** Connected peers with which an exchange is due, the longest waiting first. */
  readonly #due = new Set<PeerId>();
  #isChanged: boolean;
  #checksLeft = nicknameChecksPerLook;
  #bytesLeft = 0;

  constructor({ runId, nickname }: NicknameNoticesInit, components: NicknameNoticesComponents) {
    this.#run = runDigest(runId);
    this.#nickname = nickname ?? '';
    this.#components = components;
    for (const known of loadNicknames(components.store).flatMap((bytes) => read(bytes) ?? []))
      this.#known.set(known.peer, known);
    this.#isChanged = this.#known.size > 0;
    this.#signOwn();
  }

  /** For the network to exchange. */
  readonly notices: Notices = {
    list: () => [...this.#known.values()].map(({ bytes }) => bytes),
    take: (from, notices) => this.#take(from, notices),
  };

  /** Called once a second. */
  look(): void {
    this.#checksLeft = nicknameChecksPerLook;
    this.#signOwn();
    for (const peer of this.#known.keys())
      if (this.#isBanned(peer)) this.#isChanged = this.#known.delete(peer);
    if (this.#isChanged)
      for (const peer of this.#components.network()?.connected() ?? []) this.#due.add(peer);
    this.save();
    this.#forward();
  }

  /** Stores and reports what has changed. */
  save(): void {
    if (!this.#isChanged) return;
    this.#isChanged = false;
    const { store, onEvent } = this.#components;
    saveNicknames(store, this.notices.list());
    for (const peer of new Set([...this.#reported.keys(), ...this.#known.keys()])) {
      const nickname = this.#known.get(peer)?.nickname || undefined;
      if (nickname === this.#reported.get(peer)) continue;
      if (nickname === undefined) this.#reported.delete(peer);
      else this.#reported.set(peer, nickname);
      onEvent({ kind: 'nickname', peer, nickname: nickname ?? null });
    }
  }

  #isBanned(peer: PeerId): boolean {
    return peer !== this.#components.store.identity.peer && this.#components.isExcluded(peer);
  }

  /** Also after a restore, when other peers return a later statement of this peer than its backup had. */
  #signOwn(): void {
    const { identity } = this.#components.store;
    const { peer } = identity;
    const last = this.#known.get(peer);
    if ((last?.nickname ?? '') === this.#nickname || !this.#makeRoom(peer)) return;
    const number = Math.max(Date.now(), (last?.number ?? 0) + 1);
    const terms = { run: this.#run, peer, nickname: this.#nickname, number };
    const bytes = signNickname(terms, (message) => identity.sign(message));
    this.#known.set(peer, { ...parseNickname(bytes), bytes });
    this.#isChanged = true;
  }

  /** Only a forgery counts against the sender: which characters are visible depends on the version of Unicode. */
  #take(from: PeerId, notices: readonly Uint8Array[]): boolean {
    let ranked: ReadonlySet<PeerId> | undefined;
    for (const notice of notices) {
      const known = read(notice);
      if (!known || !this.#isNews(known)) continue;
      const { bytes: _, ...statement } = known;
      if (this.#isFullFor(known.peer)) {
        ranked ??= this.#ranked();
        if (!ranked.has(known.peer)) continue;
      }
      if (this.#checksLeft === 0) {
        this.#due.add(from);
        break;
      }
      this.#checksLeft--;
      if (!isNicknameAuthentic(statement, this.#run, verifySignature)) return false;
      if (!this.#makeRoom(known.peer)) continue;
      this.#known.set(known.peer, known);
      this.#isChanged = true;
    }
    return true;
  }

  #isNews({ peer, number, nickname }: Nickname): boolean {
    if (number <= (this.#known.get(peer)?.number ?? 0) || this.#isBanned(peer)) return false;
    return nickname === '' || problemOfNickname(nickname) === undefined;
  }

  /** Who displaces a stranger from a full table. */
  #ranked(): ReadonlySet<PeerId> {
    const { store, participants } = this.#components;
    return new Set([store.identity.peer, ...participants()]);
  }

  #isFullFor(peer: PeerId): boolean {
    return this.#known.size >= nicknamesMax && !this.#known.has(peer);
  }

  #makeRoom(peer: PeerId): boolean {
    if (!this.#isFullFor(peer)) return true;
    const ranked = this.#ranked();
    const stranger = this.#known.keys().find((one) => !ranked.has(one));
    return stranger !== undefined && this.#known.delete(stranger);
  }

  /** An exchange carries the whole table, so a larger table is sent less often. */
  #forward(): void {
    const network = this.#components.network();
    const connected = new Set(network?.connected());
    const bytes = this.notices.list().reduce((sum, { length }) => sum + length, 0);
    this.#bytesLeft = Math.min(this.#bytesLeft, 0) + nicknameBytesPerLook;
    for (const peer of this.#due) {
      if (connected.has(peer) && this.#bytesLeft <= 0) continue;
      this.#due.delete(peer);
      if (!connected.has(peer)) continue;
      this.#bytesLeft -= bytes;
      // A peer that has gone exchanges notices when it connects again.
      void network?.exchangeNotices(peer).catch(() => undefined);
    }
  }
}

export function attachNicknames(runId: Cid, admission: Admission, scope: PeerScope): ProcessAttachment {
  const { config, life, network, view } = scope;
  const nicknames = new NicknameNotices(
    { runId, nickname: config.nickname ?? null },
    {
      ...scope,
      participants: () => [...(view()?.members ?? []), ...(view()?.guests ?? []).map(({ peer }) => peer)],
      isExcluded: (peer) => !admission.hears(peer),
    },
  );
  life.defer(() => network() && nicknames.save());
  return nicknames;
}
