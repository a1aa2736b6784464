import type { RunConfig } from '@murmuration/base';
import { genesisState } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { invitedRoleIn } from '../connecting/stored-invitation.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';

/** In a run with pools nobody earns membership, so a peer knows its role before it has read the ledger. */
export function isVolunteer(
  run: RunConfig,
  store: Pick<Store, 'identity' | 'getSetting'>,
  config: PeerConfig,
): boolean {
  if (!run.pools || !trainsWith(config) || invitedRoleIn(store) === 'member') return false;
  return !genesisState(run).members.some(({ peer }) => peer === store.identity.peer);
}
