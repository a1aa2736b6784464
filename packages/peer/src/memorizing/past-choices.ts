/** Under which choices a peer has contributed. The saved options show only the latest. */
import type { Store } from '@murmuration/store';
import { hasStudiedFiles } from '../files/studied-files.ts';
import { getJson, putJson } from '../json-settings.ts';
import { type PeerConfigInput, savedConfig } from '../peer-config.ts';

const setting = 'past-choices';

/**
 * The first round of each. `unknown`: the peer has contributed before the record began. `withdrawn`: it has asked not to
 * be replayed.
 */
export type PastChoices = {
  readonly [choice in 'memorize' | 'unchosen' | 'no-memorize' | 'privacy' | 'unknown' | 'withdrawn']?: number;
};

type Options = Pick<PeerConfigInput, 'memorize' | 'privacy'>;
type Reader = Pick<Store, 'getSetting' | 'lastHeight' | 'isOutdated'>;
type Writer = Reader & Pick<Store, 'putSetting'>;

export function choiceOf({ memorize, privacy }: Options, store: Reader): keyof PastChoices {
  if (privacy) return 'privacy';
  if (memorize === false) return 'no-memorize';
  return memorize || hasStudiedFiles(store) ? 'memorize' : 'unchosen';
}

export const recordedChoices = (store: Pick<Store, 'getSetting'>): PastChoices | undefined =>
  getJson(store, setting);

/** Versions up to 0.8.0 kept no record, so their saved options stand in until the upgrade. */
export function pastChoices(store: Reader): PastChoices {
  const recorded = recordedChoices(store);
  if (recorded || !store.isOutdated()) return recorded ?? {};
  const saved = savedConfig(store);
  if (!saved.data?.length || !store.lastHeight()) return {};
  return { unknown: 0, [choiceOf(saved, store)]: 0, ...(saved.memorize && { memorize: 0 }) };
}

export function recordChoices(store: Writer, more: PastChoices = {}): void {
  const recorded = recordedChoices(store);
  if (!recorded || Object.keys(more).some((choice) => !(choice in recorded)))
    putJson(store, setting, { ...more, ...pastChoices(store) });
}

/** A running peer signs and sends the request within a second. */
export const recordWithdrawal = (store: Writer): void =>
  recordChoices(store, { withdrawn: store.lastHeight() ?? 0 });

/** A first `memorize: false` after plain training is not stricter: it is how an owner asks to be replayed. */
export const isStricter = ({ memorize, privacy }: Options, past: PastChoices): boolean =>
  privacy
    ? 'memorize' in past || 'unchosen' in past || 'no-memorize' in past
    : memorize === false && 'memorize' in past;

/** `privacy` has overridden a saved `memorize`, so ending it is no consent to memorizing. */
export const lapsedConsent = (given: Options, saved: Options = {}): { memorize: false } | undefined =>
  given.privacy === null && given.memorize === undefined && saved.privacy && saved.memorize
    ? { memorize: false }
    : undefined;
