/** Notices for an owner whose choice about memorizing has changed, or makes no study material. */

import { withHint } from '@murmuration/base';
import { lapsedConsent, noReplay, type PeerConfigInput, type PeerEvent } from '@murmuration/peer';
import { notify, warn } from '../create/progress.ts';
import type { PeerRequest } from '../create/request.ts';

export function idleMemorize(replays: boolean, obstacle: string): string {
  const problem = `memorizing makes no study material: ${replays ? obstacle : noReplay}. The model may still learn to recite your text. In a run with generative replay, other peers can also generate it from the model, and train on it.`;
  return replays
    ? problem
    : withHint(problem, 'Study material needs a pretrained model, without --replay 0.');
}

const withdrawn =
  'Note: the model does not memorize your data from now on. What it has already learned of them stays in it, and in every copy.';

const lapsed = withHint(
  'Note: memorizing stays off, because differential privacy replaced that choice.',
  'Pass --memorize to choose it again.',
);

/** The listener acts each time the data are read. */
export function memorizingNotices(
  request: PeerRequest,
  saved: Partial<PeerConfigInput>,
): (event: PeerEvent) => void {
  if (request.memorize === false && saved.memorize !== false && saved.data?.length)
    notify(request, withdrawn);
  if (lapsedConsent(request, saved)) notify(request, lapsed);
  return (event) => {
    if (event.kind !== 'documents' && event.kind !== 'samples') return;
    const { fineTuning, training, unitCount } = event.kind === 'documents' ? event : {};
    const memorize = fineTuning?.memorize ?? request.memorize;
    if (!training?.study && memorize && !unitCount)
      warn(
        request,
        idleMemorize(
          fineTuning !== undefined,
          training?.studyObstacle ?? "loss.studyMaterial is off, or the model's loss has no ignore index",
        ),
      );
  };
}
