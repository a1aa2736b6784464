/** What members agreed on about the run's evaluation sets, as a folder remembers it: the ledger state has the newest only. */
import type { PeerId } from '@murmuration/base';
import type { AgreedResults, Evaluations } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { resultsKeptMax } from '../defaults.ts';
import { getJson, putJson } from '../json-settings.ts';

const setting = 'agreed-results';
const ownSetting = 'own-results';

/** Returns this peer's own latest results on the run's evaluation sets. */
export const ownResults = (store: Pick<Store, 'getSetting'>): AgreedResults | undefined =>
  getJson(store, ownSetting);

export const putOwnResults = (store: Pick<Store, 'putSetting'>, results: AgreedResults): void =>
  putJson(store, ownSetting, results);

/** The agreed and pending evaluation results that a peer has saved. */
export interface KnownResults {
  /** Oldest first. */
  readonly agreed: readonly AgreedResults[];
  /** Of a later state, who has measured it while a quorum is missing or differs. */
  readonly waiting: { readonly height: number; readonly peers: readonly PeerId[] } | null;
}

/** The evaluation results that a peer has saved. */
export const knownResults = (store: Pick<Store, 'getSetting'>): KnownResults =>
  getJson(store, setting) ?? { agreed: [], waiting: null };

function waitingIn(reports: Evaluations['reports']): KnownResults['waiting'] {
  if (reports.length === 0) return null;
  const height = Math.max(...reports.map((report) => report.height));
  return { height, peers: reports.filter((report) => report.height === height).map(({ peer }) => peer) };
}

/** Adds what a ledger state says; returns what is new of it. */
export function noteResults(
  store: Pick<Store, 'getSetting' | 'putSetting'>,
  { agreed, reports }: Evaluations,
): readonly AgreedResults[] {
  const known = knownResults(store);
  const newest = known.agreed.at(-1)?.height ?? 0;
  const added = agreed.filter(({ height }) => height > newest);
  const next: KnownResults = {
    agreed: [...known.agreed, ...added].slice(-resultsKeptMax),
    waiting: waitingIn(reports),
  };
  if (JSON.stringify(next) !== JSON.stringify(known)) putJson(store, setting, next);
  return added;
}
