/**
 * Versions up to 0.8.0 skipped spreadsheets and some tables among a peer's text, and its owner may rely on that. The list of
 * these files lies with the tokens, so a restored backup lacks it.
 */
import { join } from 'node:path';
import { withHint } from '@murmuration/base';
import { filesRead } from '@murmuration/datasets';
import { firstTableAmong } from '@murmuration/documents';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { getJson, putJson } from '../json-settings.ts';
import { pastChoices } from '../memorizing/past-choices.ts';
import { type PeerConfig, savedConfig } from '../peer-config.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';

const setting = 'reads-tables';

export const confirmTables = (store: Pick<Store, 'putSetting'>): void => putJson(store, setting, true);

/** Throws `PeerError` `restriction-lapsed` until the owner confirms the files. */
function checkSkippedTables(store: Store, config: PeerConfig): void {
  const isFromEarlyVersion = 'unknown' in pastChoices(store) && savedConfig(store).data?.length;
  if (!isFromEarlyVersion || getJson(store, setting) || filesRead(join(store.directory, 'engine', 'texts')))
    return;
  const path = firstTableAmong(config.data, config);
  if (path)
    throw new PeerError(
      withHint(
        `${path} would be trained on, though an earlier version may have skipped it: a backup does not record that. Exclude such tables, or confirm the files`,
        'Check `murmur data show`, then start with --exclude and its path, or with --confirm-data.',
      ),
      { code: 'restriction-lapsed', path },
    );
}

export const attachSkippedTables = ({ store, config }: PeerScope): ProcessAttachment => ({
  checkRun({ data }) {
    if (data.kind === 'text') checkSkippedTables(store, config);
  },
});
