import type { PeerConfigInput } from '@murmuration/peer';
import { openStore } from '@murmuration/store';

/** For the first start of a data directory's peer. */
export async function saveChoices(
  directory: string,
  { memorize, exclude }: Pick<PeerConfigInput, 'memorize' | 'exclude'>,
): Promise<void> {
  if (memorize === undefined && !exclude) return;
  const { saveConfig, settledPatterns } = await import('@murmuration/peer/internal');
  const store = openStore({ directory });
  try {
    saveConfig(store, { memorize, ...settledPatterns({ exclude }) });
  } finally {
    store.close();
  }
}
