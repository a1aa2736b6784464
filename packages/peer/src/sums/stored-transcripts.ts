/** The finished sums of secure aggregation. They lie among the settings, which are backed up and never pruned. */
import type { Store } from '@murmuration/store';

const settingOf = (step: number): string => `transcript/${step}`;

/** In the order of their steps. */
export function storedTranscripts(store: Pick<Store, 'getSetting'>): readonly Uint8Array[] {
  const transcripts: Uint8Array[] = [];
  for (;;) {
    const next = store.getSetting(settingOf(transcripts.length));
    if (!next) return transcripts;
    transcripts.push(next);
  }
}

export const storeTranscript = (
  store: Pick<Store, 'putSetting'>,
  step: number,
  transcript: Uint8Array,
): void => store.putSetting(settingOf(step), transcript);
