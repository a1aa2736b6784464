/** A part that begins with a local part publishes all that its source has trained, under the source's guarantee or none. */
import { join } from 'node:path';
import { ProtectedContents } from '@murmuration/budget';
import { checkpointStepsWithoutNoise } from '@murmuration/engine';
import { isAtLeast, parseGuarantee } from '@murmuration/privacy';
import { type AskedPrivacy, askedInWords } from '@murmuration/protocol';
import { openStore, type Store } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';
import { savedConfig } from '../peer-config.ts';

const setting = 'inherited-steps-without-noise';

function sourceIn(directory: string) {
  using store = openStore({ directory, readOnly: true });
  const { privacy } = savedConfig(store);
  return { privacy, steps: store.runId ? checkpointStepsWithoutNoise(join(directory, 'engine')) : 0 };
}

/** Why the local part in `from` lacks differential privacy, or the guarantee that a new run would claim for it. */
export function whyLocalPartIsUncovered(from: string, asked?: AskedPrivacy | null): string | undefined {
  const { privacy, steps } = sourceIn(from);
  if (!privacy || steps > 0) return 'it was trained without differential privacy';
  if (!asked) return undefined;
  const earlier = new ProtectedContents(join(from, 'engine', 'privacy')).guarantees.map((each) =>
    parseGuarantee(each),
  );
  const weaker = isAtLeast(privacy, asked) ? earlier.find(({ epsilon }) => epsilon > asked.epsilon) : privacy;
  return weaker && `it was trained with ${askedInWords(weaker)}, which does not meet ${askedInWords(asked)}`;
}

/** So that a guarantee which the new peer adds later lists these steps as not covered. */
export function inheritStepsWithoutNoise(from: string, directory: string): void {
  const { steps } = sourceIn(from);
  using store = openStore({ directory });
  putJson(store, setting, steps);
}

export const inheritedStepsIn = (store: Pick<Store, 'getSetting'>): number => getJson(store, setting) ?? 0;
