import { type InvitedRole, parseInvitation } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

/** The key of the invitation that the folder's peer goes by. */
export const invitationSetting = 'invitation';

export function invitedRoleIn(store: Pick<Store, 'getSetting'>): InvitedRole | undefined {
  const bytes = store.getSetting(invitationSetting);
  return bytes && parseInvitation(bytes).role;
}
