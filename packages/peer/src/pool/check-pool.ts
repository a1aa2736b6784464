/** Who may host a pool. */

import type { RunConfig } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { isVolunteer } from './pool-role.ts';

const refusal = (reason: string): PeerError =>
  new PeerError(`Cannot host a pool: ${reason}`, { code: 'bad-settings' });

export function checkHostData(config: PeerConfig): void {
  if (config.pool && !trainsWith(config))
    throw refusal(
      "a host must train, because volunteers' deltas are clipped and weighted against its own. Pass --data without --observer, or --pool 0.",
    );
}

export function checkHost(
  run: RunConfig,
  store: Pick<Store, 'identity' | 'getSetting'>,
  config: PeerConfig,
): void {
  if (!run.pools)
    throw refusal(
      'this run has no pools. Omit --pool, or create a public run with `murmur train --pool 64` and another --store.',
    );
  const { peer } = store.identity;
  if (isVolunteer(run, store, config))
    throw refusal(
      `only members host, and this peer has no invitation to be one. Ask a founder for the link of \`murmur invite ${peer}\`, or pass --pool 0 to volunteer.`,
    );
}
