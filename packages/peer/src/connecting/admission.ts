/**
 * Who may connect to this peer, and whom it hears: nobody whom the founders have excluded, and only those on its
 * owner's list, if there is one. What changes while the peer runs counts at once, and what the founders say is passed
 * on.
 */

import type { PeerId, RunConfig } from '@murmuration/base';
import type { Network, Notices, PoolNetwork } from '@murmuration/network';
import { type Exclusions, parseExclusion } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { noticeTargetsMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { AllowList } from './allow-list.ts';
import { withinRun } from './other-runs.ts';
import { takeStatements } from './read-notices.ts';
import { excludedPeers, loadExclusions, saveExclusions } from './stored-exclusions.ts';

type AdmissionNetwork = Pick<Network, 'connected' | 'dropRefused' | 'exchangeNotices'> &
  Partial<Pick<PoolNetwork, 'volunteers'>>;

export interface AdmissionInit {
  /** File of the peers that may connect; `null`: anybody. */
  readonly allow: string | null;
  readonly store: Pick<Store, 'directory' | 'getSetting' | 'putSetting'>;
  onEvent(event: PeerEvent): void;
}

export class Admission {
  readonly #allowList: AllowList | undefined;
  readonly #store: AdmissionInit['store'];
  readonly #onEvent: (event: PeerEvent) => void;
  #network: AdmissionNetwork | undefined;
  /** Absent until the run's founders are known. */
  #exclusions: Exclusions | undefined;
  #excluded: ReadonlySet<PeerId>;
  #problem: string | undefined;

  /** Throws `PeerError` `bad-settings` for a file that is no list of peer ids. */
  constructor({ allow, store, onEvent }: AdmissionInit) {
    this.#allowList = allow === null ? undefined : new AllowList(allow);
    this.#store = store;
    this.#excluded = new Set(excludedPeers(store));
    this.#onEvent = onEvent;
  }

  start(network: AdmissionNetwork): void {
    this.#network = network;
    if (this.#allowList) this.#tellList(this.#allowList);
  }

  /** The run's settings have come: from now on its founders are heard. */
  open(run: RunConfig): void {
    this.#exclusions = loadExclusions(this.#store, run);
    this.#changed();
  }

  admits(peer: PeerId): boolean {
    return this.hears(peer) && (this.#allowList?.has(peer) ?? true);
  }

  /** Whether what a peer has written counts, whoever passes it on. */
  hears(peer: PeerId): boolean {
    return !this.#excluded.has(peer);
  }

  /** What founders have said, for the network to exchange. */
  readonly notices: Notices = {
    list: () => this.#exclusions?.statements() ?? [],
    take: (_, notices) => this.take(notices),
  };

  /** Takes statements from another peer or from the command `exclusions`. Returns whether they are valid. */
  take(notices: readonly Uint8Array[]): boolean {
    const exclusions = this.#exclusions;
    return !exclusions || takeStatements(notices, parseExclusion, exclusions, () => this.#changed());
  }

  #changed(): void {
    const exclusions = this.#exclusions as Exclusions;
    const before = this.#excluded;
    this.#excluded = new Set(exclusions.peers());
    void this.#spread();
    saveExclusions(this.#store, exclusions);
    for (const peer of before.symmetricDifference(this.#excluded))
      this.#onEvent({
        kind: 'excluded',
        peer,
        excluded: this.#excluded.has(peer),
        by: exclusions.foundersAgainst(peer),
      });
  }

  /** To the excluded as well, before they are disconnected. */
  async #spread(): Promise<void> {
    const connected = this.#network?.connected() ?? [];
    const [hit, others] = [
      [...connected, ...(this.#network?.volunteers?.() ?? [])].filter((peer) => !this.hears(peer)),
      connected.filter((peer) => this.hears(peer)),
    ];
    await Promise.all([...hit, ...others].slice(0, noticeTargetsMax).map((peer) => this.#tell(peer)));
    this.#network?.dropRefused();
  }

  /** Who has gone hears them another time. */
  async #tell(peer: PeerId): Promise<void> {
    await this.#network?.exchangeNotices(peer).catch(() => undefined);
  }

  /** Reads the allowlist again if its owner has changed it. */
  look(): void {
    const list = this.#allowList;
    if (!list) return;
    try {
      if (!list.refresh()) return;
      this.#problem = undefined;
      this.#tellList(list);
      this.#network?.dropRefused();
    } catch (error) {
      if (!(error instanceof PeerError)) throw error;
      if (error.message !== this.#problem) this.#tellList(list, error.message);
      this.#problem = error.message;
    }
  }

  #tellList({ path, size }: AllowList, problem?: string): void {
    this.#onEvent({ kind: 'allow-list', path, peers: size, ...(problem !== undefined && { problem }) });
  }
}

export const attachAdmission = (admission: Admission, { commands }: PeerScope): ProcessAttachment => ({
  onNetwork: (network) => admission.start(network),
  look: () => admission.look(),
  // Also between two runs, where an excluded peer must still learn of it.
  notices: { list: admission.notices.list, take: () => true },
  onRun({ run, runId }) {
    admission.open(run);
    return {
      notices: withinRun({ ...admission.notices, list: () => [] }, runId),
      look: () => commands.poll({ exclusions: (signed) => admission.take(signed) }),
    };
  },
});
