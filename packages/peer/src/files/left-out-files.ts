import { isDeepStrictEqual } from 'node:util';
import { withHint } from '@murmuration/base';
import { type ChosenFiles, compareSelection, type Lapse, type SelectedFiles } from '@murmuration/documents';
import type { Settings } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { getJson, putJson } from '../json-settings.ts';
import { savedConfig } from '../peer-config.ts';

const setting = 'left-out-files';

/**
 * Whenever the data are read; `saved` is from before this start. Throws `PeerError` `restriction-lapsed` if a file that
 * was left out may be among them, unless the owner confirms the files as they are.
 */
export function checkLeftOut(
  store: Pick<Settings, 'getSetting' | 'putSetting'>,
  chosen: ChosenFiles & { readonly saved: ChosenFiles },
  isConfirmed = false,
): void {
  const recorded = getJson<SelectedFiles>(store, setting);
  const { lapse, selected } = compareSelection(chosen, recorded, isConfirmed);
  if (selected && !isDeepStrictEqual(selected, recorded)) putJson(store, setting, selected);
  if (!lapse) return;
  throw new PeerError(inWords(lapse), { code: 'restriction-lapsed', path: lapse.old });
}

/** The same for a preview, which records nothing. */
export const previewLeftOut = (
  store: Pick<Settings, 'getSetting'>,
  chosen: ChosenFiles,
): ReturnType<typeof compareSelection> =>
  compareSelection({ ...chosen, saved: savedConfig(store) }, getJson(store, setting), false);

export function leftOutWarnings(store: Pick<Settings, 'getSetting'>, chosen: ChosenFiles): string[] {
  const { lapse } = previewLeftOut(store, chosen);
  return lapse ? [inWords(lapse)] : [];
}

const inWords = ({ old, path, count }: Lapse): string =>
  withHint(
    `An exclusion has stopped applying: ${old} was left out, and its text may now be in ${path}` +
      `${count > 1 ? `, or another of ${count} new or changed files` : ''}. Exclude it again, or confirm the files.`,
    'Start with --exclude and its new path, or with --confirm-data to train on the files as they are.',
  );
