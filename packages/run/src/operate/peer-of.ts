import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { PeerId } from '@murmuration/base';
import { openStore } from '@murmuration/store';

/** The id of the peer of a folder, which may be running; a folder without a key gets one. */
export function peerOf(directory: string): PeerId {
  const store = openStore({ directory, readOnly: existsSync(join(directory, 'key')) });
  const { peer } = store.identity;
  store.close();
  return peer;
}
