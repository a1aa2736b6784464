/** A command's view of a model with parts: the directory's catalog, and a visiting node that brings it up to date. */
import { second } from '@murmuration/base';
import { isRendezvousNode, rendezvousHosts } from '@murmuration/network';
import {
  Catalog,
  checkPeerIn,
  checkRunIn,
  type EditionPart,
  fetchRun,
  isModelLink,
  type KnownKeeper,
  lastAddresses,
  ModelNode,
  mayEnterUnasked,
  noParts,
  openRemoteLedger,
  PartsError,
  PeerError,
  type PeerEvent,
  type PeerLimits,
  savedConfig,
  savedKeeperOptions,
  saveLinkAddresses,
  trunkFilesOf,
} from '@murmuration/peer';
import { existingStore, openStore, readStore, verifyBlob } from '@murmuration/store';
import { RunError } from '../errors.ts';
import type { RunLink } from '../join/run-link.ts';
import { runOf, settingsOf } from '../run-of.ts';
import { modelRendezvous } from './model-rendezvous.ts';

export interface PartsPlace {
  readonly directory: string;
  /** The model's link, for a directory that does not know the model yet, or for newer addresses. */
  readonly link?: RunLink | undefined;
  /** Defaults to the peer's saved setting. */
  readonly mdns?: boolean | undefined;
  readonly rendezvous?: boolean | undefined;
  /** Gets `HOST:PORT` of the DHT's bootstrap nodes, before they are contacted. */
  readonly onRendezvous?: ((nodes: readonly string[]) => void) | undefined;
  /** Gets the progress of a long download, from 0 to 1. */
  readonly onDownload?: ((what: string, share: number) => void) | undefined;
}

interface Visit {
  readonly isAsked: boolean;
  /** Offers beyond the disk limit are left out. */
  readonly limits?: (() => PeerLimits) | undefined;
}

/** How long a command waits for the first keeper, and after each one for another. */
const patienceMs = { asked: 10 * second, unasked: 3 * second, next: 0.7 * second, download: 30 * second };
const punchingFactor = 3;
const pollMs = 50;

/** Whether the condition came true in time. */
export async function waitFor(condition: () => boolean, timeoutMs: number): Promise<boolean> {
  for (const deadline = performance.now() + timeoutMs; !condition();) {
    if (performance.now() > deadline) return false;
    await new Promise((resume) => setTimeout(resume, pollMs));
  }
  return true;
}

/** The trunk that the directory's run is a part of: `null` for another run, nothing without a run's settings. */
async function trunkOfRun(directory: string): Promise<string | null | undefined> {
  using store = existingStore(directory);
  return store?.runId && store.hasBlob(store.runId) ? ((await runOf(store)).run.partOf ?? null) : undefined;
}

/** The catalog of the directory's model, if that has parts. */
export const catalogIn = async (directory: string): Promise<Catalog | undefined> =>
  (await trunkOfRun(directory)) === null ? undefined : Catalog.open(directory);

const checkPolicy = (directory: string, runId: RunLink['runId']): void =>
  checkPeerIn(directory, { runId, config: { data: [], role: 'observer', privacy: null } });

function explainUnreachable(error: unknown): never {
  if (!(error instanceof PeerError) || error.code !== 'unreachable') throw error;
  throw new PeerError(
    'Cannot reach the model: no peer or keeper in the link responded. They may be offline, or behind a firewall. Ask for the link of a running keeper, which `murmur part keep` prints.',
    error.facts,
    { cause: error },
  );
}

async function catalogOfLink(directory: string, link: RunLink, mdns: boolean): Promise<Catalog> {
  if (!isModelLink(link))
    throw new RunError(
      "This is the link of a run or of one part, not of a whole model. Pass it to `murmur join`, or ask for the model's " +
        'link, which `murmur part list` prints.',
      { code: 'bad-link' },
    );
  const own = await trunkOfRun(directory);
  if (own !== undefined && own !== link.runId)
    throw new RunError(
      `${directory} belongs to a run of another model. Pass --store with another data directory.`,
      {
        code: 'other-run',
      },
    );
  checkPolicy(directory, link.runId);
  const known = Catalog.open(directory);
  known?.close();
  const isKnown = known?.trunk.runId === link.runId;
  const source = isKnown
    ? undefined
    : await openRemoteLedger({ ...link, mdns, rendezvous: link.peers.some(isRendezvousNode) }).catch(
        explainUnreachable,
      );
  await source?.close();
  if (own === undefined && !known) openStore({ directory }).close();
  const catalog = await Catalog.create(directory, {
    run: (source ?? (known as Catalog).trunk).run,
    runId: link.runId,
  });
  await saveLinkAddresses(catalog, link.peers);
  return catalog;
}

export class PartsAccess {
  readonly catalog: Catalog;
  readonly rendezvousNodes: readonly string[];
  readonly #place: PartsPlace;
  /** Absent where the directory must not connect. */
  #node: ModelNode | undefined;
  /** Set where the directory may connect. */
  #reconnect: (() => Promise<void>) | undefined;
  #failure: unknown;
  readonly #intact = new Set<string>();

  private constructor(place: PartsPlace, catalog: Catalog, rendezvousNodes: readonly string[]) {
    this.rendezvousNodes = rendezvousNodes;
    this.#place = place;
    this.catalog = catalog;
  }

  /**
   * Resolves once the offers of the keepers that respond are in the catalog. `isAsked`: the owner has typed `murmur part`;
   * other commands stay offline in a directory with an allowlist or a policy. Throws `PartsError` `no-parts`, `RunError`
   * `bad-link`, `other-run`, and `PeerError` `unreachable`, `forbidden`.
   */
  static async open(place: PartsPlace, { isAsked, limits }: Visit): Promise<PartsAccess> {
    const { directory, link } = place;
    const saved = (await trunkOfRun(directory)) === undefined ? {} : readStore(directory, savedConfig);
    const mdns = place.mdns ?? saved.mdns;
    const nodes = modelRendezvous(place, saved);
    if (nodes.length > 0) place.onRendezvous?.(rendezvousHosts(nodes));
    // Nodes that were declined are not saved for later commands either.
    const peers = [...(link?.peers ?? []).filter((address) => !isRendezvousNode(address)), ...nodes];
    const catalog = link
      ? await catalogOfLink(directory, { ...link, peers }, mdns ?? true)
      : await catalogIn(directory);
    if (!catalog) throw noParts(directory, await settingsOf(directory).catch(() => undefined));
    const access = new PartsAccess(place, catalog, nodes);
    try {
      if (isAsked) checkPolicy(directory, catalog.trunk.runId);
      if (isAsked || mayEnterUnasked({ directory, allow: saved.allow }))
        access.#reconnect = () =>
          access.#connect(
            mdns ?? savedKeeperOptions(catalog).mdns ?? isAsked,
            (isAsked ? patienceMs.asked : patienceMs.unasked) * (nodes.length > 0 ? punchingFactor : 1),
            limits,
          );
      await access.#reconnect?.();
      return access;
    } catch (error) {
      await access.close();
      throw error;
    }
  }

  async #connect(mdns: boolean, waitMs: number, limits: Visit['limits']): Promise<void> {
    const { catalog } = this;
    const onFailure = (error: unknown): void => {
      this.#failure ??= error;
    };
    const { directory } = this.#place;
    const node = await ModelNode.start({
      directory,
      catalog,
      mdns,
      rendezvousNodes: this.rendezvousNodes,
      keeps: () => false,
      stays: false,
      limits,
      onFailure,
    });
    this.#node = node;
    const self = `/p2p/${catalog.store.identity.peer}`;
    const addresses = [...lastAddresses(catalog.store), ...(savedConfig(catalog.store).bootstrap ?? [])];
    const knowsOthers = addresses.some((address) => !address.endsWith(self));
    const deadline = performance.now() + waitMs;
    const count = (): number => node.keeper.keepers().length;
    await waitFor(() => count() > 0, knowsOthers ? waitMs : patienceMs.next);
    for (let before = 0; before < count() && performance.now() < deadline;) {
      before = count();
      await waitFor(() => count() > before, patienceMs.next);
    }
    await node.keeper.look();
    if (this.#failure) throw this.#failure;
  }

  /** Those that are online, without this directory's own. */
  keepers(): readonly KnownKeeper[] {
    return this.#node?.keeper.keepers().filter(({ peer }) => peer !== this.catalog.store.identity.peer) ?? [];
  }

  /** Whether this directory's peer or keeper is online. */
  get isServed(): boolean {
    return (
      this.#node?.keeper.keepers().some(({ peer }) => peer === this.catalog.store.identity.peer) ?? false
    );
  }

  /** Bytes that keepers have downloaded from this command. */
  get servedBytes(): number {
    return this.#node?.network.uplink().servedBytes ?? 0;
  }

  /** Whether `havePart` can succeed at once. */
  isAvailable(part: EditionPart): boolean {
    return (
      this.catalog.weightsPath(part.state) !== undefined ||
      this.keepers().some(({ holds }) => holds.includes(part.offer))
    );
  }

  /** The file with a part's weights, which are downloaded unless they are here and intact. Throws `PartsError` `part-unavailable`. */
  async havePart(part: EditionPart): Promise<string> {
    const { catalog } = this;
    const { tensors } = part.state;
    const isHere = catalog.weightsPath(part.state) !== undefined;
    if (!isHere || (!this.#intact.has(tensors) && !(await verifyBlob(catalog.store, tensors)))) {
      // Reading removes the damaged file.
      if (isHere) await catalog.change((store) => store.getBlob(tensors));
      await this.#download(part).catch((cause: unknown) => {
        if (!isHere || !(cause instanceof PartsError)) throw cause;
        const damage = `The weights of ${part.name} in ${this.#place.directory} did not match their hash, and were deleted.`;
        throw new PartsError(`${damage} ${cause.message}`, cause.facts, { cause });
      });
    }
    const path = catalog.weightsPath(part.state);
    if (path === undefined)
      throw new PartsError(
        `The part ${part.name} was replaced or withdrawn during its download. Try again.`,
        {
          code: 'part-unavailable',
          part: part.name,
        },
      );
    this.#intact.add(tensors);
    return path;
  }

  async #download(part: EditionPart): Promise<void> {
    if (!this.#node && this.#reconnect)
      return this.#reconnect()
        .then(() => this.#download(part))
        .finally(() => this.disconnect());
    if (!this.#node)
      throw new PartsError(
        `Cannot download the part ${part.name}: with an allowlist or a policy, only \`murmur part\` connects to the ` +
          `model's network. Download the parts with \`murmur part list --data FILE\`.`,
        { code: 'part-unavailable', part: part.name },
      );
    await this.#node.keeper.fetchWeights(part, ({ bytesHere, size }) =>
      this.#place.onDownload?.(part.name, bytesHere / size),
    );
  }

  /** Downloads the trunk's graph, weights and tokenizer unless they are here. Throws `PeerError` `unreachable`, `forbidden`. */
  async haveTrunk(signal?: AbortSignal): Promise<void> {
    const { directory, onDownload } = this.#place;
    const { trunk } = this.catalog;
    const files = [trunk.runId, ...trunkFilesOf(trunk)];
    if (readStore(directory, (store) => files.every((file) => store.blobPath(file) !== undefined))) return;
    const stalled = new AbortController();
    const giveUp = (): void =>
      stalled.abort(
        new PeerError(
          `Cannot download the trunk of ${trunk.run.name}: no keeper has sent anything for ${patienceMs.download / second} s. ` +
            'Try again when a peer or keeper of the model is running.',
          { code: 'unreachable' },
        ),
      );
    if (!this.#node) giveUp();
    stalled.signal.throwIfAborted();
    const { network } = this.#node as ModelNode;
    using store = openStore({ directory });
    const timer = setTimeout(giveUp, patienceMs.download);
    const onProgress = ({ bytes, size }: Omit<Extract<PeerEvent, { kind: 'fetching' }>, 'kind'>): void => {
      timer.refresh();
      onDownload?.('the trunk', bytes / size);
    };
    try {
      const { run, graph } = await fetchRun(
        trunk.runId,
        { store, network, onWait: () => timer.refresh(), onProgress },
        signal ? AbortSignal.any([stalled.signal, signal]) : stalled.signal,
      );
      checkRunIn(directory, run, graph);
    } catch (error) {
      throw stalled.signal.reason ?? error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Stops the node, which keeps the process alive. A later download of a part connects for its duration. */
  async disconnect(): Promise<void> {
    const node = this.#node;
    this.#node = undefined;
    await node?.stop();
  }

  async close(): Promise<void> {
    await this.disconnect();
    this.catalog.close();
  }
}

/** Opens the access for some work with it. */
export async function withParts<Result>(
  place: PartsPlace,
  how: Visit,
  work: (access: PartsAccess) => Promise<Result>,
): Promise<Result> {
  const access = await PartsAccess.open(place, how);
  try {
    return await work(access);
  } finally {
    await access.close();
  }
}
