import type { DescribedClips } from '@murmuration/datasets';
import type { EvaluatedData } from '@murmuration/run';
import { counted, formatDuration, formatShare } from '@murmuration/system/command';

/** What an owner must know before sharing what a model learns from voices. */
export const speechPrivacyParts: readonly string[] = [
  'recordings are not uploaded',
  'the shared model can recite their sentences',
  'updates can reveal more, such as who speaks',
];

export function speechParagraphs(result: EvaluatedData): readonly string[] {
  const { cer, wer = 0, cerBefore, werBefore, transcribed = 0, loops, recitedSentences } = result;
  if (cer === undefined) return [];
  const before = (rate: number | undefined): string =>
    rate === undefined ? '' : ` (base model: ${formatShare(rate)})`;
  const { training, heldOut } = recitedSentences ?? {};
  return [
    `character error rate ${formatShare(cer)}${before(cerBefore)}, word error rate ${formatShare(wer)}${before(werBefore)}, on ${counted(transcribed, 'clip')}`,
    loops && `${loops} of the transcripts repeated themselves, and were cut off`,
    training?.sentences &&
      `recitation: without audio, the model completes ${training.recited} of ${counted(training.sentences, 'training sentence')} from their first half, ` +
        `and ${heldOut?.recited} of ${heldOut?.sentences} that it was not trained on`,
  ].filter((paragraph) => typeof paragraph === 'string');
}

export function clipsInWords({ clips, tests, tiers, warnings }: DescribedClips): readonly string[] {
  const seconds = clips.reduce((sum, clip) => sum + clip.seconds, 0);
  const recordings = new Set(clips.map(({ path }) => path)).size;
  return [
    `${counted(clips.length, 'clip')} in ${counted(recordings, 'recording')}, ${formatDuration(1_000 * seconds)} of audio`,
    ...(tests > 0 ? [`Left out as the test set: ${counted(tests, 'clip')}`] : []),
    ...(tiers.length > 0 ? [`ELAN tiers (--field chooses another): ${tiers.join(', ')}`] : []),
    ...(clips[0] ? [`The first transcript: ${clips[0].text}`] : []),
    ...warnings.map((warning) => `Warning: ${warning}`),
  ];
}
