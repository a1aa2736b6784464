/** R607: Whose ledger ends where this founder's does. Its peer asks, and `murmur amend` reads the result from the store. */
import type { Cid, PeerId } from '@murmuration/base';
import { genesisHeightOf } from '@murmuration/base';
import type { Network } from '@murmuration/network';
import { type ReplicaView, readLedgerEntry } from '@murmuration/protocol';
import { type NamedRun, successionExchangeMs } from '@murmuration/session';
import type { Store } from '@murmuration/store';
import type { Clock } from '../clock.ts';
import { getJson, putJson } from '../json-settings.ts';

const setting = 'head-survey';

/** Each list may include this peer. */
export interface HeadSurvey {
  readonly request: string;
  readonly height: number;
  readonly asked: readonly PeerId[];
  readonly level: readonly PeerId[];
  /** Level in two surveys in a row, so a round that was under way has had time to end. */
  readonly confirmed: readonly PeerId[];
}

interface SurveyComponents {
  readonly store: Store;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  network(): Pick<Network, 'fetchEntries'> | undefined;
  session(): { readonly view: Pick<ReplicaView, 'known' | 'behind' | 'recovery'> } | undefined;
}

export function lastSurvey(store: Store, request: string): HeadSurvey | undefined {
  const survey = getJson<HeadSurvey>(store, setting);
  return survey?.request === request ? survey : undefined;
}

/** A peer that has not followed the last amendment serves the entries of the run before. */
function isOfRun(entry: Uint8Array, runId: Cid): boolean {
  try {
    readLedgerEntry(entry, runId);
    return true;
  } catch {
    return false;
  }
}

export async function surveyHead(
  { run, runId }: NamedRun,
  request: string,
  peers: readonly PeerId[],
  { store, clock, signal, network, session }: SurveyComponents,
): Promise<void> {
  const [self, height] = [store.identity.peer, store.lastHeight() ?? 0];
  const isGenesis = height === genesisHeightOf(run);
  const late = new AbortController();
  const clearTimer = clock.at(clock.now() + successionExchangeMs, () => late.abort());
  async function isLevel(peer: PeerId): Promise<boolean> {
    const options = { countMax: 2, signal: late.signal };
    const entries = await network()?.fetchEntries(peer, isGenesis ? height + 1 : height, options);
    const count = entries?.filter(({ bytes }) => isOfRun(bytes, runId)).length;
    // A peer that is far ahead may have pruned these entries.
    return isGenesis ? count === 0 && !session()?.view.behind : count === 1;
  }
  const answers = await Promise.all(peers.map((peer) => isLevel(peer).catch(() => false)));
  clearTimer();
  signal.throwIfAborted();
  const { known = 0, recovery } = session()?.view ?? {};
  const level =
    Math.max(known, recovery?.final.height ?? 0) > height
      ? []
      : [self, ...peers.filter((_, index) => answers[index])];
  const before = lastSurvey(store, request);
  const confirmed = level.filter((peer) => before?.height === height && before.level.includes(peer));
  putJson(store, setting, {
    request,
    height,
    asked: [self, ...peers],
    level,
    confirmed,
  } satisfies HeadSurvey);
}
