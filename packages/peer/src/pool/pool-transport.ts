import type { PoolNetwork } from '@murmuration/network/internal';
import type { HostPorts, VolunteerPorts } from '@murmuration/session/internal';
import { attempt } from '../connecting/attempt.ts';

export function hostTransportOf(network: PoolNetwork): Pick<HostPorts, 'pull' | 'addressesOf'> {
  return {
    pull: (from, blob, bytesMax, cancellation) =>
      attempt(cancellation, (signal) => network.pull(from, blob, { bytesMax, signal })),
    addressesOf: (volunteer) => network.addressesOf(volunteer),
  };
}

export function volunteerTransportOf(
  network: PoolNetwork,
): Pick<VolunteerPorts, 'ask' | 'useSources' | 'onOtherRun'> {
  return {
    ask: (member, request, cancellation) =>
      attempt(cancellation, (signal) => network.askPool(member, request, { signal })),
    useSources: (sources) => network.useSources(sources),
    onOtherRun: (member) => void network.exchangeNotices(member).catch(() => undefined),
  };
}
