/** Who may host a pool. */
import type { RunConfig } from '@murmuration/base';
import type { Invitation } from '@murmuration/protocol';
import { genesisState } from '@murmuration/protocol/internal';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { lastStatus } from '../events/saved-status.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';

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
  invitation: Invitation | undefined,
): void {
  if (!run.pools)
    throw refusal(
      'this run has no pools. Omit --pool, or create a public run with `murmur train --pool 64` and another --store.',
    );
  const { peer } = store.identity;
  const members = [
    ...genesisState(run).members.map((member) => member.peer),
    ...(lastStatus(store)?.roster ?? []),
  ];
  if (invitation?.role !== 'member' && !members.includes(peer))
    throw refusal(
      `only members host, and this peer has no invitation to be one. Ask a founder for the link of \`murmur invite ${peer}\`, or pass --pool 0 to volunteer.`,
    );
}
