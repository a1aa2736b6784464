import { choiceNames, choicePairs, type Feature, featureNames, featurePairs } from '@murmuration/base';
import { code, table } from './markdown.ts';

const guides: Readonly<Record<Feature, string>> = {
  privacy: '[differential privacy](../guides/differential-privacy.md)',
  pools: '[pools](../guides/public-run.md)',
  secure: '[secure aggregation](../guides/secure-aggregation.md)',
  parts: '[parts](../guides/parts.md)',
  amend: '[amendments](../guides/amend.md)',
  trainer: '[external trainer](../guides/gpus-and-clusters.md)',
  study: '[study material](../guides/learning-from-documents.md#study-material)',
  rendezvous: '[rendezvous](../guides/networking-nat.md#rendezvous)',
};

const verdictOf = (first: Feature, second: Feature): string =>
  featurePairs.find(({ features: [a, b] }) => a === first && b === second)?.verdict ?? '';

const rowsOf = (wanted: string): string[][] =>
  choicePairs
    .filter(({ verdict }) => verdict === wanted)
    .map(({ features, reason = '' }) =>
      [...features.map((name) => choiceNames[name]), reason].map((text) => text.replace(/--[\w-]+/g, code)),
    );

export function combinationsPage(): readonly string[] {
  const columns = featureNames.slice(1);
  return [
    '# Which features combine',
    table(
      ['', ...columns.map((name) => guides[name])],
      featureNames
        .slice(0, -1)
        .map((row) => [guides[row], ...columns.map((column) => verdictOf(row, column))]),
    ),
    '## Off',
    'The command is accepted. `--rendezvous` turns rendezvous on all the same.',
    table(['this', 'turns off', 'because'], rowsOf('off')),
    '## Refused',
    table(['this', 'excludes', 'because'], rowsOf('refused')),
  ];
}
