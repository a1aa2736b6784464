/** `murmur train` and `murmur part found`: from flags to a request. */

import { type DataReview, type Progress, planTraining, type TrainRequest, train } from '@murmuration/run';
import type { Command } from 'commander';
import type { PeerOptions } from '../commands/options.ts';
import { peerRequestOf } from '../commands/peer-request.ts';
import { runPeer } from '../commands/run-peer.ts';
import { typedSettings } from '../commands/setting-options.ts';
import { canAsk, printReview, printSurvey } from '../terminal/data-review.ts';
import { withPreparation } from '../terminal/preparation-view.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { whoMustBeOnline } from '../words/absence-in-words.ts';
import { advise } from '../words/advice.ts';
import { printPlan } from './print-plan.ts';

const isInReview = (progress: Progress, { study, warnings = [] }: Partial<DataReview> = {}): boolean =>
  progress.kind === 'notice' && study !== undefined && warnings.some((text) => text === progress.warning);

export async function runTraining(
  command: Command,
  job: Pick<TrainRequest, 'model' | 'part'>,
): Promise<void> {
  const options = command.opts<PeerOptions & { readonly dryRun?: boolean }>();
  const settings = { ...typedSettings(command), ...job };
  if (options.dryRun) {
    const request = { ...peerRequestOf(options), ...settings };
    let review: DataReview | undefined;
    // A dry run takes the default answer.
    const onReview = (given: DataReview): boolean => {
      review = given;
      return false;
    };
    const asking = canAsk(options) && { onReview };
    const plan = await withPreparation(({ signal, onProgress: show }) => {
      const onProgress = (progress: Progress): void => {
        if (!isInReview(progress, review)) show(progress);
      };
      return planTraining({ ...request, signal, onProgress, ...asking });
    });
    if (review?.study) printReview(review);
    else if (!options.json) printSurvey(plan);
    printPlan(plan, options);
    if (!options.json) sayWrapped(whoMustBeOnline(plan.run), 0);
    return;
  }
  await runPeer(options, (request, onPrepared) =>
    train({
      ...request,
      ...settings,
      onPlan(plan) {
        onPrepared();
        if (plan.task !== 'resume') printPlan(plan, options);
      },
    }),
  ).catch(advise('store-exists', ' Pass --store with another data directory.'));
}
