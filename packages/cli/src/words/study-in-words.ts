import type { TrainingPlan } from '@murmuration/run';
import { counted } from '@murmuration/system/command';

export const regularizationParts = (weight: number): readonly string[] => [
  `KL regularization of weight ${weight}`,
  'toward the base model on general prompts',
];

/** Shown wherever data become study material. Each part fits one line of the plan. */
export const quotingParts: readonly string[] = [
  'everybody with the model can read the sentences of your data',
  'the model quotes names, and any secret that the filters miss',
  'train only on text that you would send to all of these people',
];

/** What the study material consists of, or why there is none. */
export function studyParts(
  study: TrainingPlan['study'],
  {
    isPrivate = false,
    obstacle,
    memorize,
  }: {
    readonly isPrivate?: boolean;
    readonly obstacle?: string | undefined;
    readonly memorize?: boolean | undefined;
  } = {},
): readonly string[] {
  if (study)
    return [
      ...(study.passages > 0 ? [`${counted(study.passages, 'passage')} with generated questions`] : []),
      ...(study.conversations > 0
        ? [`${counted(study.conversations, 'conversation')} with reworded prompts`]
        : []),
    ];
  const none = 'none, the data train as plain text or conversations';
  if (isPrivate) return [none, '--privacy turns study material off'];
  if (memorize === false) return ['none (--no-memorize)', 'the model learns language, style and skill'];
  return obstacle ? [none, obstacle] : [none];
}
