import type { PeerId, RunConfig } from '@murmuration/base';
import { differencesOf } from '@murmuration/protocol';

export interface Owner {
  readonly peer: PeerId;
  readonly trains: boolean;
  readonly isVolunteer: boolean;
}

/** R605: Whether the successor's settings change what this peer reveals, or to whom. */
export function needsConsent(run: RunConfig, successor: RunConfig, owner: Owner): boolean {
  if (!owner.trains) return false;
  // A member's deltas reach everybody, a volunteer's only its host.
  if (owner.isVolunteer && successor.founders.includes(owner.peer)) return true;
  return differencesOf(run, successor).some(({ follow }) => follow === 'consent');
}
