import type { PeerId, RunConfig } from '@murmuration/base';
import { type PeerConfig, trainsWith } from '../peer-config.ts';

/**
 * R150: Whether this peer asks for a seat as an always-on peer. Sites that start together (`minPeers`) outlast a failure of
 * their coordinator, so it is not one by default. Scores and evaluation results come with the deltas of voters.
 */
export function isAlwaysOn(
  run: RunConfig,
  self: PeerId,
  config: Pick<PeerConfig, 'alwaysOn' | 'data' | 'role'>,
): boolean {
  const observes = !trainsWith(config);
  if (!run.trusted?.alwaysOn || (observes && (run.scores || run.evaluation))) return false;
  return config.alwaysOn ?? (observes && run.founders.includes(self) && !run.trusted.minPeers);
}
