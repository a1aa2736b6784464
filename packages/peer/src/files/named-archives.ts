/** Versions up to 0.8.0 skipped a ZIP file among the data, and its owner may rely on that. */
import { withHint } from '@murmuration/base';
import { type ChosenFiles, firstOpenedArchive } from '@murmuration/documents';
import type { Settings } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { getJson, putJson } from '../json-settings.ts';

const setting = 'reads-archives';

/** `saved` is from before this start. Throws `PeerError` `restriction-lapsed` until the owner confirms such a file. */
export function checkArchives(
  store: Pick<Settings, 'getSetting' | 'putSetting'>,
  { data = [], exclude, saved }: ChosenFiles & { readonly saved: ChosenFiles },
  isConfirmed: boolean,
): void {
  if (getJson(store, setting) || !firstOpenedArchive(data, exclude)) return;
  const kept = data.filter((path) => saved.data?.includes(path));
  const path = isConfirmed ? undefined : firstOpenedArchive(kept, exclude);
  if (path)
    throw new PeerError(
      withHint(
        `The files in ${path} would be trained on, though an earlier version skipped this archive. Exclude it, or confirm the files`,
        'Start with --exclude and its path, or with --confirm-data to train on them.',
      ),
      { code: 'restriction-lapsed', path },
    );
  putJson(store, setting, true);
}
