import { minute, second, tokenizerFileOf } from '@murmuration/base';
import type { JoinPlan } from '@murmuration/peer';
import { recipeOf } from '@murmuration/recipe';
import { passages, unknownData, usualLength } from '@murmuration/recipe/presets';
import { planRun } from '../train/recipes/fine-tuning-plan.ts';
import type { PlanFacts } from '../train/recipes/plan-facts.ts';
import { bytesPerToken, studiedTokens } from './defaults.ts';
import { typicalModel } from './typical-model.ts';

/** With early stopping it is the time for this peer's data, otherwise for the whole run. */
export function estimateJoin(
  { run, review, memorize = false }: JoinPlan,
  runContext: number,
  textBytes: number,
): PlanFacts['estimate'] {
  const { model, initial, batch, inner, round, trusted, pools } = run;
  const study = memorize ? review.study : undefined;
  const { loss, replay, stopping } = recipeOf(run, { memorize }, { hasLossMask: true });
  const context = Math.min(runContext, loss.windowMax || runContext);
  const textTokens = Math.max(1, textBytes / bytesPerToken);
  const { roundsPerEpoch, jobSeconds, memoryBytes } = planRun({
    model: typicalModel(
      model.frozen?.values ?? initial.parameters,
      tokenizerFileOf(run.data)?.vocabulary ?? 256,
    ),
    data: study
      ? { conversations: 1, lengths: [studiedTokens], conversationTokens: studiedTokens, textTokens: 0 }
      : { ...unknownData, textTokens },
    given: {
      context,
      batch: study ? batch : Math.min(batch, Math.ceil(textTokens / context)),
      accumulate: inner.accumulate,
      steps: round.steps,
      ...(!model.frozen && { train: { kind: 'all' } }),
    },
  });
  const usual = study
    ? passages.roundsMin
    : Math.max(
        usualLength.roundsMin / (loss.windowMax ? round.steps : 1),
        (stopping.epochsMax || usualLength.epochs) * roundsPerEpoch,
      );
  const rounds = trusted?.earlyStopping ? usual : run.rounds;
  const leastMs = Math.max((study?.minutes ?? 0) * minute, rounds * (pools?.roundMs ?? 0));
  return {
    seconds: Math.max(jobSeconds(rounds, run.fineTuning ? 1 / replay.every : 0), leastMs / second),
    memoryBytes,
  };
}
