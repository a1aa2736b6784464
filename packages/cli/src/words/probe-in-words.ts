import type { PeerStatus } from '@murmuration/peer';

type Probe = NonNullable<PeerStatus['probe']>;

const obstacles: Readonly<Record<NonNullable<Probe['obstacle']>, string>> = {
  'budget-spent':
    "This peer's present data are not in it, because their privacy budget is spent. A larger epsilon in --privacy allows new sums",
  'sums-lost':
    'This peer cannot update or withdraw its sums, because its data directory lacks them. Restore a backup from after they were sent',
  'too-many-sites': "This peer's data are not in it, because the run has the most sites that it can count",
};

function stageInWords({ stage, isTuned, isPrivate }: Probe): string {
  if (stage === 'tuning') return 'fine-tuning continues from it';
  if (stage === 'done')
    return isTuned
      ? 'fine-tuning validated better, and is kept'
      : 'fine-tuning validated no better, and is discarded';
  if (isPrivate) return 'a site has differential privacy, so the encoder stays frozen';
  return `fine-tuning ${isTuned ? 'resumes' : 'begins'} when all of them are online`;
}

export function probeInWords(probe: Probe): string {
  const { sites, obstacle } = probe;
  const head =
    sites === 0
      ? 'the head has no class sums yet'
      : `the head has the class sums of ${sites} ${sites === 1 ? 'site' : 'sites'}; ${stageInWords(probe)}`;
  return obstacle ? `${head}. ${obstacles[obstacle]}` : head;
}
