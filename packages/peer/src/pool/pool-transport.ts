/** The network's share of a host's and a volunteer's ports. */
import type { Network } from '@murmuration/network';
import type { PoolNetwork } from '@murmuration/network/internal';
import type { HostPorts, VolunteerPorts } from '@murmuration/session/internal';
import { attempt } from '../connecting/attempt.ts';

export function hostTransportOf(network: Network): Pick<HostPorts, 'pull' | 'addressesOf'> {
  const pools = network as PoolNetwork;
  return {
    pull: (from, blob, bytesMax, cancellation) =>
      attempt(cancellation, (signal) => pools.pull(from, blob, { bytesMax, signal })),
    addressesOf: (volunteer) => pools.addressesOf(volunteer),
  };
}

export function volunteerTransportOf(
  network: Network,
): Pick<VolunteerPorts, 'ask' | 'useSources' | 'onOtherRun'> {
  const pools = network as PoolNetwork;
  return {
    ask: (member, request, cancellation) =>
      attempt(cancellation, (signal) => pools.askPool(member, request, { signal })),
    useSources: (sources) => pools.useSources(sources),
    onOtherRun: (member) => void pools.exchangeNotices(member).catch(() => undefined),
  };
}
