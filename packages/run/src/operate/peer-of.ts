import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { PeerId } from '@murmuration/base';
import { openStore } from '@murmuration/store';

/** Returns the peer id of a data directory, and creates its key if missing. The peer may be running. */
export function peerOf(directory: string): PeerId {
  using store = openStore({ directory, readOnly: existsSync(join(directory, 'key')) });
  return store.identity.peer;
}
