/** An opening that all have signed who must, in the folder of the founder whose peer is to tell it. */
import type { PeerId } from '@murmuration/base';
import { parseOpening } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';

const setting = 'opening';

export const saveOpening = (store: Pick<Store, 'putSetting'>, signed: Uint8Array): void =>
  store.putSetting(setting, signed);

/** Whether the run goes on without these members as soon as the folder's peer starts. */
export function opensWithout(
  store: Pick<Store, 'getSetting' | 'lastHeight'>,
  missing: readonly PeerId[],
): boolean {
  const signed = store.getSetting(setting);
  if (!signed) return false;
  const { height, listed } = parseOpening(signed);
  return height === (store.lastHeight() ?? 0) && !missing.some((peer) => listed.includes(peer));
}
