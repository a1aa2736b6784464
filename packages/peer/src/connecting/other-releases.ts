import { type PeerId, type Release, RunConfigError } from '@murmuration/base';
import type { PeerEvent } from '../events/peer-event.ts';

/** Which murmur the connected peers of the run are, and who of them is too old for it. */
export class OtherReleases {
  readonly #releases = new Map<PeerId, Release>();
  readonly #onEvent: (event: PeerEvent) => void;
  /** Unknown until the run's settings are here. */
  #needed: number | undefined;

  constructor(onEvent: (event: PeerEvent) => void) {
    this.#onEvent = onEvent;
  }

  met(peer: PeerId, release: Release): void {
    this.#releases.set(peer, release);
    this.#judge(peer, release);
  }

  lost(peer: PeerId): void {
    this.#releases.delete(peer);
  }

  /** The run's format: from now on, and of those already here, whoever lacks it is told of. */
  runNeeds(format: number): void {
    if (format === this.#needed) return;
    this.#needed = format;
    for (const [peer, release] of this.#releases) this.#judge(peer, release);
  }

  /** To the error of settings that this murmur does not understand, adds the version of somebody who does. */
  explain(error: unknown): unknown {
    if (!(error instanceof RunConfigError) || error.code !== 'unknown-version') return error;
    const [other] = this.#releases.values();
    if (!other) return error;
    return new RunConfigError(
      `${error.message} Another peer of the run has murmur ${other.version}.`,
      { ...error.facts, other: other.version },
      { cause: error },
    );
  }

  #judge(peer: PeerId, { version, runFormat: format }: Release): void {
    const needed = this.#needed;
    if (needed !== undefined && format < needed)
      this.#onEvent({ kind: 'outdated', peer, version, format, needed });
  }
}
