/**
 * The peer of a part is also a keeper in the model's network, where it serves the part's offered state. It learns where that
 * network is from the other peers of the part, by a notice that is neither signed nor forwarded.
 */

import { decodeRunConfig, encodeCbor, type RunConfig } from '@murmuration/base';
import type { Notices } from '@murmuration/network';
import { isPartOf } from '@murmuration/protocol';
import { linkAddresses } from '../connecting/link-addresses.ts';
import { fieldsOf } from '../connecting/read-notices.ts';
import { consentedNodes } from '../connecting/rendezvous.ts';
import { addressLengthMax, defaults, modelAddressesMax, noticeTargetsMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { Catalog } from '../keeper/catalog.ts';
import type { PeerLimits } from '../limits/peer-limits.ts';
import { readPolicy } from '../policy/policy.ts';
import type { PeerScope, ProcessAttachment, RunAttachment, RunScope } from '../running/attachment.ts';
import { ModelNode } from './model-node.ts';

/**
 * Whether a peer may connect to the network of a model with parts automatically; with an allowlist or a policy, only
 * `murmur part` connects.
 */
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
  const { keepers } = fieldsOf(notice);
  const isAddress = (each: unknown): boolean => typeof each === 'string' && each.length <= addressLengthMax;
  return Array.isArray(keepers) ? keepers.filter(isAddress) : [];
}

/** A part cannot be amended, so its run is the only one of the process. */
export class OwnKeeper implements ProcessAttachment {
  readonly #peer: PeerScope;
  readonly #heard = new Set<string>();
  #catalog: Catalog | undefined;
  #node: ModelNode | undefined;

  constructor(peer: PeerScope) {
    this.#peer = peer;
  }

  /** For the part's network to exchange. */
  readonly notices: Notices = {
    list: () =>
      this.#catalog && !this.#peer.life.signal.aborted
        ? [encodeCbor({ keepers: linkAddresses(this.#catalog.store, { lan: true }).addresses })]
        : [],
    take: (_, notices) => {
      const news = notices.flatMap(addressesIn).filter((address) => !this.#heard.has(address));
      const taken = news.slice(0, modelAddressesMax - this.#heard.size);
      for (const address of taken) this.#heard.add(address);
      this.#node?.network.dialKnown(taken);
      return true;
    },
  };

  onRun({ run, life }: RunScope): RunAttachment {
    return { beforeFirstSession: () => this.#open(run, life) };
  }

  /** Does nothing unless the run is a part. Throws `PeerError` `bad-run`, `PartsError` and `NetworkError`. */
  async #open(run: RunConfig, life: RunScope['life']): Promise<void> {
    const { config, store, network, limits, onEvent, onFailure } = this.#peer;
    const { directory, listen, mdns, nickname } = config;
    const settings = run.partOf && (await store.getBlob(run.partOf));
    if (!run.partOf || !settings) return;
    const trunk = { run: decodeRunConfig(settings), runId: run.partOf };
    if (!isPartOf(run, trunk))
      throw new PeerError(`The part ${run.name} does not have the model of the trunk that it names.`, {
        code: 'bad-run',
      });
    const catalog = await Catalog.create(directory, trunk);
    this.#catalog = catalog;
    life.defer(() => catalog.close());
    if (!mayEnterUnasked(config)) return;
    const keeps = ({ runId }: { readonly runId: string }): boolean => runId === store.runId;
    const own = { listen: besides(listen), mdns, nickname, rendezvousNodes: consentedNodes(config), limits };
    this.#node = await ModelNode.start({ ...own, directory, catalog, keeps, stays: true, onFailure });
    life.defer(() => this.#node?.stop());
    this.onLimits(limits());
    this.#node.network.dialKnown([...this.#heard]);
    onEvent({ kind: 'keeping', trunk: trunk.runId, addresses: this.#node.network.addresses() });
    for (const peer of network()?.connected().slice(0, noticeTargetsMax) ?? [])
      void network()
        ?.exchangeNotices(peer)
        .catch(() => undefined);
  }

  onLimits(limits: PeerLimits): void {
    this.#node?.network.limitRates(limits);
  }
}
