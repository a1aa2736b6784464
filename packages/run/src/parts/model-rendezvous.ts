import { Catalog, consentedNodes, savedConfig, savedKeeperOptions } from '@murmuration/peer';
import type { RunLink } from '../join/run-link.ts';

/** The rendezvous nodes that a command may contact in a model's network. `peer`: the settings of the directory's peer. */
export function modelRendezvous(
  place: Parameters<typeof consentedNodes>[0] & {
    readonly directory: string;
    readonly link?: RunLink | undefined;
  },
  peer: ReturnType<typeof savedConfig> = {},
): readonly string[] {
  using catalog = Catalog.open(place.directory);
  const keeper = catalog ? savedKeeperOptions(catalog) : {};
  const linked = (catalog && savedConfig(catalog.store).bootstrap) ?? [];
  return consentedNodes({
    ...peer,
    directory: place.directory,
    bootstrap: [...(place.link?.peers ?? []), ...linked, ...(peer.bootstrap ?? [])],
    listen: place.listen ?? peer.listen ?? keeper.listen,
    mdns: place.mdns ?? peer.mdns ?? keeper.mdns,
    rendezvous: place.rendezvous ?? peer.rendezvous ?? keeper.rendezvous,
  });
}
