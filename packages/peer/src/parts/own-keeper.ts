/**
 * The peer of a part is also a keeper in the model's network, where it serves the part's offered state. It learns where that
 * network is from the other peers of the part, by a notice that is neither signed nor forwarded.
 */
import { DigestError, decodeCbor, decodeRunConfig, encodeCbor, type RunConfig } from '@murmuration/base';
import type { Network, Notices } from '@murmuration/network';
import { Catalog } from '@murmuration/parts';
import { isPartOf } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { linkAddresses } from '../connecting/link-addresses.ts';
import { consentedNodes } from '../connecting/rendezvous.ts';
import { addressLengthMax, defaults, modelAddressesMax, noticeTargetsMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerLimits } from '../limits/peer-limits.ts';
import type { PeerConfig } from '../peer-config.ts';
import { readPolicy } from '../policy/policy.ts';
import { ModelNode } from './model-node.ts';

interface OwnKeeperComponents {
  readonly store: Store;
  network(): Pick<Network, 'connected' | 'exchangeNotices'> | undefined;
  onEvent(event: PeerEvent): void;
  onFailure(error: unknown): void;
}

/** An allowlist or a policy says whom the directory talks to, so there only `murmur part` enters the model's network. */
export const mayEnterUnasked = ({
  directory,
  allow,
}: {
  directory: string;
  allow?: string | null | undefined;
}): boolean => !allow && readPolicy(directory) === undefined;

/** Another port on the interface of the peer's first address. */
function besides([first]: readonly string[]): readonly string[] {
  if (first === undefined) return [];
  const host = /^\/ip[46]\/[^/]+/.exec(first)?.[0];
  return host === undefined ? defaults.listen : [`${host}/tcp/0`];
}

function addressesIn(notice: Uint8Array): readonly string[] {
  try {
    const { keepers } = Object(decodeCbor(notice));
    const isAddress = (each: unknown): boolean => typeof each === 'string' && each.length <= addressLengthMax;
    return Array.isArray(keepers) ? keepers.filter(isAddress) : [];
  } catch (error) {
    if (error instanceof DigestError) return [];
    throw error;
  }
}

export class OwnKeeper {
  readonly #config: PeerConfig;
  readonly #components: OwnKeeperComponents;
  readonly #heard = new Set<string>();
  #limits: PeerLimits = {};
  #opening: Promise<void> | undefined;
  #catalog: Catalog | undefined;
  #node: ModelNode | undefined;

  constructor(config: PeerConfig, components: OwnKeeperComponents) {
    this.#config = config;
    this.#components = components;
  }

  /** For the part's network to exchange. */
  readonly notices: Notices = {
    list: () =>
      this.#catalog
        ? [encodeCbor({ keepers: linkAddresses(this.#catalog.store, { lan: true }).addresses })]
        : [],
    take: (_, notices) => {
      const news = notices.flatMap(addressesIn).filter((address) => !this.#heard.has(address));
      const taken = news.slice(0, modelAddressesMax - this.#heard.size);
      for (const address of taken) this.#heard.add(address);
      this.#node?.network.dialKnown?.(taken);
      return true;
    },
  };

  /** Does nothing unless the run is a part. Throws `PeerError` `bad-run`, `PartsError` and `NetworkError`. */
  open(run: RunConfig, limits: PeerLimits): Promise<void> {
    this.#opening = this.#open(run, limits);
    return this.#opening;
  }

  async #open(run: RunConfig, limits: PeerLimits): Promise<void> {
    const { store, network, onEvent, onFailure } = this.#components;
    const { directory, listen, mdns, nickname } = this.#config;
    const settings = run.partOf && (await store.getBlob(run.partOf));
    if (!run.partOf || !settings) return;
    const trunk = { run: decodeRunConfig(settings), runId: run.partOf };
    if (!isPartOf(run, trunk))
      throw new PeerError(`The part ${run.name} does not have the model of the trunk that it names.`, {
        code: 'bad-run',
      });
    const catalog = await Catalog.create(directory, trunk);
    this.#catalog = catalog;
    if (!mayEnterUnasked(this.#config)) return;
    const keeps = ({ runId }: { readonly runId: string }): boolean => runId === store.runId;
    const own = {
      listen: besides(listen),
      mdns,
      nickname,
      rendezvousNodes: consentedNodes(this.#config),
      limits: (): PeerLimits => this.#limits,
    };
    this.#node = await ModelNode.start({ ...own, directory, catalog, keeps, stays: true, onFailure });
    this.limitRates(limits);
    this.#node.network.dialKnown?.([...this.#heard]);
    onEvent({ kind: 'keeping', trunk: trunk.runId, addresses: this.#node.network.addresses() });
    for (const peer of network()?.connected().slice(0, noticeTargetsMax) ?? [])
      void network()
        ?.exchangeNotices(peer)
        .catch(() => undefined);
  }

  limitRates(limits: PeerLimits): void {
    this.#limits = limits;
    this.#node?.network.limitRates(limits);
  }

  async stop(): Promise<void> {
    await this.#opening?.catch(() => undefined);
    const [node, catalog] = [this.#node, this.#catalog];
    [this.#node, this.#catalog] = [undefined, undefined];
    await node?.stop();
    catalog?.close();
  }
}
