/** Consent to rendezvous, which shows a peer's IP address to the nodes of a DHT. */
import { whyOff } from '@murmuration/base';
import {
  defaultRendezvous,
  isRendezvousNode,
  type NetworkInit,
  reachOf,
  rendezvousHosts,
  rendezvousNodeOf,
} from '@murmuration/network';
import type { PeerConfigInput } from '../peer-config.ts';
import { readPolicy } from '../policy/policy.ts';
import { isPort } from './listen-addresses.ts';

type Config = {
  readonly [Key in Exclude<keyof PeerConfigInput, 'bootstrap' | 'listen'>]?: PeerConfigInput[Key] | undefined;
} & {
  readonly bootstrap?: readonly string[] | undefined;
  readonly listen?: readonly string[] | undefined;
  /** Only then do sites count: those that have found each other by rendezvous would lose contact. */
  readonly hasNewSites?: boolean;
};

/** Whether the owner restricts what leaves, or whom the peer talks to. */
function isRestricted({ directory, privacy, hasNewSites, allow, mdns, listen = [] }: Config): boolean {
  const isLoopback =
    listen.length > 0 && listen.every((each) => !isPort(each) && reachOf(each) === 'loopback');
  const proxy = process.env.https_proxy || process.env.HTTPS_PROXY;
  const isOff = whyOff('rendezvous', { privacy, secure: hasNewSites });
  return Boolean(
    isOff || allow || proxy || mdns === false || isLoopback || (directory && readPolicy(directory)),
  );
}

/**
 * It is on where the owner asks for it, or where the link does and nothing is restricted. The owner's nodes replace the link's.
 * Throws `NetworkError` `bad-address`.
 */
export function rendezvousOf(
  config: Config,
): Pick<NetworkInit, 'bootstrap' | 'rendezvous' | 'rendezvousServe'> {
  const { bootstrap = [], rendezvousNodes = [], rendezvousServe } = config;
  const named = [
    ...(rendezvousServe ? [rendezvousNodeOf(rendezvousServe, '--rendezvous-serve')] : []),
    ...rendezvousNodes.map((node) => rendezvousNodeOf(node, '--rendezvous-node')),
  ];
  const choices = [named, bootstrap.filter(isRendezvousNode), config.rendezvous ? [defaultRendezvous] : []];
  const nodes = choices.find(({ length }) => length > 0) ?? [];
  const isWanted = nodes.length > 0 && (config.rendezvous ?? (named.length > 0 || !isRestricted(config)));
  return {
    bootstrap: [...bootstrap.filter((address) => !isRendezvousNode(address)), ...new Set(nodes)],
    rendezvous: isWanted && rendezvousHosts(nodes).length > 0,
    rendezvousServe: rendezvousServe ?? undefined,
  };
}

/** The multiaddrs of the nodes that such a peer contacts. */
export function consentedNodes(config: Config): readonly string[] {
  const { bootstrap, rendezvous } = rendezvousOf(config);
  return rendezvous ? bootstrap.filter(isRendezvousNode) : [];
}

/** Whether a link offers rendezvous to a peer that has not asked for it, and may not use it. */
export function declinesRendezvous(config: Config): boolean {
  const { bootstrap, rendezvous } = rendezvousOf(config);
  return !rendezvous && !config.rendezvous && bootstrap.some(isRendezvousNode);
}
