/** R607: Whose ledger ends where this founder's does. Its peer asks, and `murmur amend` reads the result from the store. */
import type { PeerId } from '@murmuration/base';
import { genesisHeightOf } from '@murmuration/base';
import { type NamedRun, successionExchangeMs } from '@murmuration/session';
import type { Store } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';
import { isOfRun } from '../ledger/blocks-after.ts';
import type { PeerScope } from '../running/attachment.ts';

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

export function lastSurvey(store: Store, request: string): HeadSurvey | undefined {
  const survey = getJson<HeadSurvey>(store, setting);
  return survey?.request === request ? survey : undefined;
}

export async function surveyHead(
  { run, runId }: NamedRun,
  request: string,
  peers: readonly PeerId[],
  { store, clock, life, network, session }: PeerScope,
): Promise<void> {
  const [self, height] = [store.identity.peer, store.lastHeight() ?? 0];
  const isGenesis = height === genesisHeightOf(run);
  const late = new AbortController();
  const clearTimer = clock.at(clock.now() + successionExchangeMs, () => late.abort());
  async function isLevel(peer: PeerId): Promise<boolean> {
    const options = { countMax: 2, signal: late.signal };
    const entries = await network()?.fetchEntries(peer, isGenesis ? height + 1 : height, options);
    // A peer that has not followed the last amendment serves the entries of the run before.
    const count = entries?.filter((entry) => isOfRun(entry, runId)).length;
    // A peer that is far ahead may have pruned these entries.
    return isGenesis ? count === 0 && !session()?.view.behind : count === 1;
  }
  const answers = await Promise.all(peers.map((peer) => isLevel(peer).catch(() => false)));
  clearTimer();
  life.signal.throwIfAborted();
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
