/**
 * `/murmuration/feed/1` pushes one site's statements over one long-lived stream. The follower sends `{ run, site }`; the
 * other side sends each statement once, length-prefixed, or ends the stream. A node has one `FeedServer`, and one
 * `FeedFollower` for each other site. Only a site's neighbors relay it, and they follow nobody but the site: there are no cycles.
 */
import type { PeerId } from '@murmuration/base';
import type { RunPeers } from '../connections/run-peers.ts';
import type { Network } from '../interface.ts';
import type { TrafficMeter } from '../node/traffic.ts';
import type { RunComponents } from '../streams/ask.ts';

/** The statements that a node holds. */
export interface Feeds {
  readonly sites: readonly PeerId[];
  readonly bytesMax: number;
  /** Oldest first, and the same objects while they are held. */
  statementsOf(site: PeerId): readonly Uint8Array[];
  /** False for an invalid statement. */
  take(site: PeerId, bytes: Uint8Array): boolean;
  /** No peer serves this site's feed at the moment. */
  lose(site: PeerId): void;
  /** Resolves at the next change. */
  changed(): Promise<void>;
}

export interface FeedComponents extends RunComponents {
  readonly peers: Pick<RunPeers, 'has' | 'connected'>;
  readonly meter: Pick<TrafficMeter, 'up' | 'down'>;
}

/** What `createNetwork` returns, beyond its public interface. */
export interface FeedNetwork extends Network {
  /** Follows and serves the feeds until the network stops. To be called once. */
  carryFeeds(feeds: Feeds): Promise<void>;
}
