/** A relay that withholds the answers and extends the run must not get the metrics of ever more models. */
import type { Store } from '@murmuration/store';
import { measuredModelsMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { getJson, putJson } from '../json-settings.ts';

const setting = 'summed-models';

/** Before the answer leaves. Throws `PeerError` `data-summed`. */
export function recordMetricsQuery(store: Pick<Store, 'getSetting' | 'putSetting'>, query: Uint8Array): void {
  const encoded = Buffer.from(query).toString('base64');
  const answered = getJson<string[]>(store, setting) ?? [];
  if (answered.includes(encoded)) return;
  if (answered.length >= measuredModelsMax)
    throw new PeerError(
      `Cannot continue secure aggregation: this site has answered for the metrics of ${measuredModelsMax} models and received ` +
        'no sum. A relay may be withholding the answers. Find the cause with the other sites before agreeing on a new run.',
      { code: 'data-summed' },
    );
  putJson(store, setting, [...answered, encoded]);
}
