import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { savedConfig } from '@murmuration/peer';
import type { Store } from '@murmuration/store';

/** Whether a peer's validation losses may be of protected data: they stay in its store after `--privacy none`. */
export const hasHadPrivacy = (store: Store): boolean =>
  Boolean(savedConfig(store).privacy) || existsSync(join(store.directory, 'engine', 'privacy'));
