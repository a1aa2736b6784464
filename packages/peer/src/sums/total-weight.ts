/** The sites' total sample count scales every gradient. The same gradients, rounded at several scales, could be told apart. */
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { getJson, putJson } from '../json-settings.ts';

const setting = 'summed-weight';

export const recordedTotal = (store: Pick<Store, 'getSetting'>): number | undefined =>
  getJson<number>(store, setting);

/** Throws `PeerError` `data-summed`. */
export function recordTotal(store: Pick<Store, 'getSetting' | 'putSetting'>, total: number): void {
  const recorded = recordedTotal(store);
  if (total < 1 || total !== (recorded ?? total))
    throw new PeerError(
      `Cannot continue secure aggregation: the sites report ${total} samples in all${recorded ? ` instead of ${recorded}` : ''}. ` +
        'A site has other data, or does not follow the protocol. Find the cause with the other sites, then run `murmur start`.',
      { code: 'data-summed' },
    );
  putJson(store, setting, total);
}
