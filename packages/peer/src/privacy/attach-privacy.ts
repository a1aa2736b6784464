import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';
import { inheritedStepsIn } from './inherited-steps.ts';
import { PrivacyWatch } from './privacy-watch.ts';

export function attachPrivacy({ run, state, store }: EngineScope): EngineAttachment {
  const privacy = new PrivacyWatch(run, state, inheritedStepsIn(store));
  return {
    ports: {
      claimOf(delta) {
        privacy.noteDelta(delta);
        return privacy.claimOf(delta);
      },
    },
    status: () => ({ privacy: privacy.status }),
    onProgress(progress, budget) {
      privacy.noteProgress(progress);
      if (budget) privacy.noteDelta(budget);
    },
    onBudgetSpent: (refusal) => privacy.noteSpent(refusal),
    onAnnounce: ({ blob, spent }) => void store.noteSpent(blob, spent),
  };
}
