import type { PeerStatus } from '@murmuration/peer';
import { counted } from '@murmuration/system/command';

type Probe = NonNullable<PeerStatus['probe']>;

const obstacles: Readonly<Record<NonNullable<Probe['obstacle']>, string>> = {
  'budget-spent':
    "This peer's present data are not in it, because their privacy budget is spent. A larger epsilon in --privacy allows new sums",
  'sums-lost':
    'This peer cannot update or withdraw its sums, because its data directory lacks them. Restore a backup from after they were sent',
  'fine-tuned': "This peer's data are not in it, because private sums would discard the fine-tuning",
  'site-absent':
    "This peer's new data wait until all sites are online, because they would discard the fine-tuning. If a site is gone for good, export the model and create a run from it",
  'too-many-sites': "This peer's data are not in it, because the run has the most sites that it can count",
};

function stageInWords({ stage, isTuned, isPrivate }: Probe): string {
  if (stage === 'tuning') return 'fine-tuning continues from it';
  if (stage === 'done')
    return isTuned
      ? 'fine-tuning validated better, and is kept'
      : 'fine-tuning validated no better, and is discarded';
  if (isPrivate) return 'a site has differential privacy, so the encoder stays frozen';
  return `fine-tuning ${isTuned ? 'resumes' : 'begins'} when all sites are online, unless one has differential privacy`;
}

export const probeParts = (probe: Probe): readonly string[] =>
  probe.sites === 0
    ? ['no class sums yet']
    : [`the class sums of ${counted(probe.sites, 'site')}`, stageInWords(probe)];

/** Why a model should not be used as it is. */
export function probeWarnings({ sites, faintClasses }: Probe): readonly string[] {
  if (sites === 0) return ['the model is untrained: no site has sent class sums'];
  if (!faintClasses) return [];
  return [
    `${faintClasses === 1 ? 'one class has' : `${faintClasses} classes have`} too few records to stand out from the noise, and may not be recognized. ` +
      'Add records or sites, and check with `murmur eval --data PATH`',
  ];
}

export const probeInWords = (probe: Probe): string =>
  `the head has ${probeParts(probe).join('; ')}${probe.obstacle ? `. ${obstacles[probe.obstacle]}` : ''}`;
