import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { syncServiceOf } from '@murmuration/system';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';

test('syncServiceOf knows the folders of four services, also behind a link', (t) => {
  const home = temporaryFolder(t);
  mkdirSync(join(home, 'Library/Mobile Documents/com~apple~CloudDocs/Documents'), { recursive: true });
  symlinkSync(join(home, 'Library/Mobile Documents'), join(home, 'link'), 'junction');
  for (const [folder, service] of Object.entries({
    'OneDrive - Clinic/Documents': 'OneDrive',
    'Library/CloudStorage/OneDrive-Personal': 'OneDrive',
    'Dropbox (Team)': 'Dropbox',
    'My Drive': 'Google Drive',
    Documents: 'iCloud Drive',
    link: 'iCloud Drive',
    Desktop: undefined,
    DropboxTools: undefined,
  }))
    assert.equal(syncServiceOf(join(home, folder, 'peer'), home), service, folder);
});
