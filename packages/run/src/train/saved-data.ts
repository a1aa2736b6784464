import { replacingFields, type TextSettings, textSettingsOf } from '@murmuration/base';

/** What a data directory's peer reads, and how, if it is started with the given settings. */
export async function savedData(
  directory: string,
  given: TextSettings,
): Promise<{ readonly paths: readonly string[]; readonly settings: TextSettings }> {
  const saved = (await import('./start-peer.ts')).savedIn(directory);
  return {
    paths: saved.data ?? [],
    settings: textSettingsOf({ ...saved, ...given, ...replacingFields(given) }),
  };
}
