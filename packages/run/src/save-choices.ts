import { type TextSettings, textSettingsOf } from '@murmuration/base';
import type { PeerConfigInput } from '@murmuration/peer';
import { openStore } from '@murmuration/store';

/** For the first start of a data directory's peer. */
export async function saveChoices(
  directory: string,
  {
    memorize,
    exclude,
    columns,
    set,
  }: Pick<PeerConfigInput, 'memorize' | 'exclude' | 'set'> & { readonly columns?: TextSettings },
): Promise<void> {
  if (memorize === undefined && !exclude && !columns && !set) return;
  const { saveConfig, settledPatterns } = await import('@murmuration/peer');
  using store = openStore({ directory });
  saveConfig(store, { memorize, set, ...textSettingsOf(columns ?? {}), ...settledPatterns({ exclude }) });
}
