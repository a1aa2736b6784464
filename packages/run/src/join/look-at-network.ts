import { type Cid, second } from '@murmuration/base';
import { hostBehindRouter } from '@murmuration/network';
import {
  excludedPeers,
  lastAddresses,
  type NetworkTrial,
  type Surroundings,
  tryNetwork,
  usualPort,
} from '@murmuration/peer';
import type { DiagnoseOptions, Folder, NetworkDiagnosis, Verdict } from './diagnosis.ts';

/** Clocks that differ by less are as good as right: the way to the other peer is in it. */
const clockAheadMaxMs: number = 60 * second;

/** `undefined` where no run is known. */
export async function lookAtNetwork(
  folder: Folder | undefined,
  { directory, link, mdns, signal, onTrial }: DiagnoseOptions,
): Promise<NetworkDiagnosis | undefined> {
  const runId = folder?.store.lineage()[0]?.runId ?? link?.runId;
  if (runId === undefined) return undefined;
  if (folder?.isRunning) return seenByPeer(runId, folder);
  onTrial?.();
  const { connected, dialled, surroundings } = await tryNetwork({
    runId,
    directory: folder && directory,
    peers: link?.peers ?? [],
    secret: link?.secret,
    mdns,
    ...(signal && { signal }),
  });
  const peer = folder?.store.runId && folder.store.identity.peer;
  const areKnown = dialled.length > 0 || surroundings.isolation !== undefined;
  return {
    runId,
    ...(peer && { peer }),
    by: 'trial',
    ageMs: 0,
    ...withProxy(othersOf(folder, { connected: connected.length, dialled, areKnown })),
    ...placeOf(folder, surroundings),
  };
}

function seenByPeer(runId: Cid, folder: Folder): NetworkDiagnosis {
  const { peer } = folder.store.identity;
  const areKnown = lastAddresses(folder.store).some((address) => !address.endsWith(`/p2p/${peer}`));
  const { status, ageMs } = folder.last ?? {};
  // Older releases did not note them.
  const surroundings = status?.surroundings ?? { tried: [] };
  const { dialled = [], isolation } = surroundings;
  const others = {
    connected: (status?.connected ?? 0) + (status?.pool?.volunteers ?? 0),
    dialled,
    areKnown: dialled.length > 0 || isolation !== undefined || (areKnown && status !== undefined),
  };
  return {
    runId,
    peer,
    by: 'peer',
    ...(ageMs !== undefined && { ageMs }),
    ...withProxy(othersOf(folder, others)),
    ...placeOf(folder, surroundings),
  };
}

interface Others {
  readonly connected: number;
  readonly dialled: NetworkTrial['dialled'];
  /** Whether there is anybody who could be connected. */
  readonly areKnown: boolean;
}

/** The only member certifies rounds by itself: without the others it is kept from nothing. */
function othersOf(
  folder: Folder | undefined,
  { connected, dialled, areKnown }: Others,
): NetworkDiagnosis['others'] {
  const isExcluded = folder !== undefined && excludedPeers(folder.store).includes(folder.store.identity.peer);
  const { members, votes } = folder?.last?.status ?? {};
  const isOnlyMember = members === 1 && votes === true;
  const alone: Verdict = areKnown && !isOnlyMember ? 'bad' : 'unknown';
  const verdict = isExcluded ? 'bad' : connected > 0 ? 'good' : alone;
  return { verdict, connected, dialled, isExcluded, isOnlyMember };
}

/** The proxy is the way if a peer answered through it, and the obstacle if a dial ended at it. */
function withProxy(others: NetworkDiagnosis['others']): Pick<NetworkDiagnosis, 'others' | 'proxy'> {
  const proxied = others.dialled.filter(({ proxy, obstacle }) => proxy || obstacle === 'proxy-invalid');
  if (proxied.length === 0) return { others };
  const url = proxied[0]?.proxy;
  const isWay = proxied.some(({ peer }) => peer !== undefined);
  const isObstacle = proxied.some(
    ({ obstacle }) => obstacle?.startsWith('proxy-') || obstacle === 'needs-websocket',
  );
  const blocked: Verdict = others.verdict === 'bad' ? 'bad' : 'poor';
  const verdict = isWay ? 'good' : isObstacle ? blocked : 'unknown';
  return { others, proxy: { verdict, ...(url && { url }) } };
}

function placeOf(
  folder: Folder | undefined,
  { dialled: _, ...surroundings }: Surroundings,
): Pick<NetworkDiagnosis, 'reach' | 'clock'> {
  const { reachable, clockAheadMs } = surroundings;
  const port = folder && usualPort(folder.store);
  const behindRouterAt = hostBehindRouter();
  return {
    reach: {
      verdict: reachable === undefined ? 'unknown' : reachable ? 'good' : 'poor',
      ...surroundings,
      ...(port !== undefined && { port }),
      ...(behindRouterAt !== undefined && { behindRouterAt }),
    },
    clock:
      clockAheadMs === undefined
        ? { verdict: 'unknown' }
        : { verdict: Math.abs(clockAheadMs) > clockAheadMaxMs ? 'poor' : 'good', aheadMs: clockAheadMs },
  };
}
