import { type Figures, fixed, markdown } from '../cells.ts';
import type { Result } from './index.ts';

export function table(report: Figures & Readonly<Record<'tables' | 'survival', readonly Result[]>>): string {
  const rows = [...report.tables, ...report.survival].map((result) => [
    result.name,
    result.metric,
    ...[result.ours, result.linear, result.xgboost, result.largestSite].map((score) => score?.toPrecision(4)),
    fixed(result.gapPercent, 1, '%'),
    result.rounds,
  ]);
  const head = [
    'Table',
    'Metric',
    'Ours',
    'Pooled linear',
    'Pooled XGBoost',
    'Largest site',
    'Gap',
    'Rounds',
  ];
  const [gap, risk] = [report.medianGapPercent, report.meanRiskErrorPercent].map((value) =>
    fixed(value, 1, '%'),
  );
  return `${markdown(head, rows)}\n\nThe median gap is ${gap}, and the mean risk is within ${risk} of the pooled model's.`;
}
