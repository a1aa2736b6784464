/** Where a data directory keeps the verified requests not to be replayed. They outlast amendments. */
import { encodeCbor, type PeerId } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { fieldsOf } from '../connecting/read-notices.ts';
import { getList } from '../json-settings.ts';

const setting = 'withdrawals';

export const loadWithdrawals = (store: Pick<Store, 'getSetting'>): readonly Uint8Array[] =>
  getList(store, setting);

export const saveWithdrawals = (store: Pick<Store, 'putSetting'>, statements: readonly Uint8Array[]): void =>
  store.putSetting(setting, encodeCbor(statements));

export const withdrawnPeers = (store: Pick<Store, 'getSetting'>): readonly PeerId[] =>
  loadWithdrawals(store).map((bytes) => fieldsOf(bytes).peer as PeerId);
