/** What founders say of releases while a peer runs: kept, told to others, and to the owner once the ledger agrees. */

import type { RunConfig } from '@murmuration/base';
import type { Network, Notices } from '@murmuration/network';
import { parseRelease, type ReleasedState, type ReleasedStates } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { withinRun } from '../connecting/other-runs.ts';
import { takeStatements } from '../connecting/read-notices.ts';
import { noticeTargetsMax } from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { isInLedger, loadReleases, saveReleases } from './stored-releases.ts';

interface ReleaseNoticesComponents {
  readonly store: Pick<Store, 'directory' | 'getSetting' | 'putSetting' | 'entries'>;
  network(): Pick<Network, 'connected' | 'exchangeNotices'> | undefined;
  onEvent(event: PeerEvent): void;
}

export class ReleaseNotices {
  readonly #components: ReleaseNoticesComponents;
  readonly #releases: ReleasedStates;
  readonly #run: RunConfig;
  /** Heights of which the owner knows. */
  readonly #told = new Set<number>();

  constructor(run: RunConfig, components: ReleaseNoticesComponents) {
    this.#components = components;
    this.#run = run;
    this.#releases = loadReleases(components.store, run);
    for (const { height } of this.#news()) this.#told.add(height);
  }

  /** For the network to exchange. */
  readonly notices: Notices = {
    list: () => this.#releases.statements(),
    take: (_, notices) => this.take(notices),
  };

  /** Called now and then: the ledger may have come to what founders signed. */
  look(): void {
    for (const { height, signers } of this.#news()) {
      this.#told.add(height);
      this.#components.onEvent({
        kind: 'released',
        round: height,
        by: signers.map(({ founder }) => founder),
      });
    }
    this.#tellWithdrawn(this.#releases);
  }

  #tellWithdrawn(releases: ReleasedStates): void {
    const valid = releases.list().filter(({ isValid }) => isValid);
    for (const round of this.#told) {
      if (valid.some(({ height }) => height === round)) continue;
      this.#told.delete(round);
      const by = this.#run.founders.filter(
        (founder) => releases.lastOf(founder, round)?.state === 'withdrawn',
      );
      // Of old releases nothing is known any more.
      if (by.length > 0) this.#components.onEvent({ kind: 'withdrawn', round, by });
    }
  }

  #news(): readonly ReleasedState[] {
    const { store } = this.#components;
    const released = this.#releases.list();
    return released.filter(
      (state) => state.isValid && !this.#told.has(state.height) && isInLedger(store, this.#run, state),
    );
  }

  /** Takes statements from another peer or from the command `releases`. Returns whether they are valid. */
  take(notices: readonly Uint8Array[]): boolean {
    return takeStatements(notices, parseRelease, this.#releases, () => this.#changed(this.#releases));
  }

  #changed(releases: ReleasedStates): void {
    const { store, network } = this.#components;
    saveReleases(store, releases);
    // Who has gone hears them another time.
    for (const peer of network()?.connected().slice(0, noticeTargetsMax) ?? [])
      void network()
        ?.exchangeNotices(peer)
        .catch(() => undefined);
  }
}

export const attachReleases = (peer: PeerScope): ProcessAttachment => ({
  onRun({ run, runId }) {
    if (!run.evaluation) return undefined;
    const releases = new ReleaseNotices(run, peer);
    return {
      notices: withinRun(releases.notices, runId),
      look() {
        peer.commands.poll({ releases: (signed) => releases.take(signed) });
        releases.look();
      },
    };
  },
});
