import { decodeCbor } from '@murmuration/base';
import type { Succession } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

export const successionsSetting = 'successions';

export function storedSuccessions(store: Pick<Store, 'getSetting'>): readonly Succession[] {
  const stored = store.getSetting(successionsSetting);
  return stored ? (decodeCbor(stored, stored.length) as Succession[]) : [];
}
