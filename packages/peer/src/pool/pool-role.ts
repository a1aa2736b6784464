import type { RunConfig } from '@murmuration/base';
import { parseInvitation } from '@murmuration/protocol';
import { genesisState } from '@murmuration/protocol/internal';
import type { Store } from '@murmuration/store';
import { invitationSetting } from '../connecting/stored-invitation.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';

/** In a run with pools nobody earns membership, so a peer knows its role before it has read the ledger. */
export function isVolunteer(
  run: RunConfig,
  store: Pick<Store, 'identity' | 'getSetting'>,
  config: PeerConfig,
): boolean {
  if (!run.pools || !trainsWith(config)) return false;
  const invitation = store.getSetting(invitationSetting);
  if (invitation && parseInvitation(invitation).role === 'member') return false;
  return !genesisState(run).members.some(({ peer }) => peer === store.identity.peer);
}
