/** A personal model is trained without noise and without secure aggregation, so it lacks the protection of both. */
import { dataSettingsOf } from '@murmuration/base';
import { readStore } from '@murmuration/store';
import { localModelAt } from '@murmuration/system';
import { PeerError } from '../errors.ts';
import { storedChain } from '../ledger/stored-chain.ts';
import { savedConfig } from '../peer-config.ts';
import { checkUnprotectedModel } from '../policy/check-policy.ts';
import { hasHadPrivacy, protectedAmong } from '../privacy/protected-data.ts';
import { type PersonalFacts, personalPath } from './personal-state.ts';

/** What the owner must know, if the shared model protects this peer's data and its personal model does not. */
export function personalModelCaveat(directory: string): Promise<string | undefined> {
  return readStore(directory, async (store) => {
    const saved = savedConfig(store);
    const data = [
      ...(saved.data ?? []),
      ...(localModelAt<PersonalFacts>(personalPath(directory))?.data ?? []),
    ];
    if (hasHadPrivacy(store) || (await protectedAmong(store, [...new Set(data)], dataSettingsOf(saved))))
      return 'The personal model is trained without differential privacy, so no ε covers your data in it.';
    return storedChain(store).at(-1)?.run.sites
      ? "The personal model shows what this site's data alone teach, which secure aggregation hides."
      : undefined;
  });
}

/** Before it is exported, or served to other machines. Throws `PeerError` `forbidden`, `data-protected`. */
export async function checkPersonalMayLeave(directory: string, hasConsent = false): Promise<void> {
  checkUnprotectedModel(directory);
  const caveat = !hasConsent && (await personalModelCaveat(directory));
  if (caveat)
    throw new PeerError(
      `Cannot pass on the personal model without your consent. ${caveat} To accept that, pass --allow-unprotected.`,
      { code: 'data-protected', directory },
    );
}
