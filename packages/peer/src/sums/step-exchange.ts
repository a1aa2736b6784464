import type { FeedNetwork } from '@murmuration/network';
import { SecureError, type StepSums } from '@murmuration/secure';

/** Carries the statements of masked training between peers, until the network stops. */
export function exchangeSteps(
  steps: StepSums,
  network: FeedNetwork,
  onError: (error: unknown) => void,
): Promise<void> {
  return network.carryFeeds({
    sites: steps.sites,
    bytesMax: steps.bytesMax,
    statementsOf: (site) => steps.statementsOf(site),
    lose: (site) => steps.lose(site),
    changed: () => steps.changed(),
    take(site, bytes) {
      try {
        steps.take(site, bytes);
        return true;
      } catch (error) {
        if (!(error instanceof SecureError && error.code === 'bad-message')) onError(error);
        return false;
      }
    },
  });
}
