import { describeMetrics } from '@murmuration/base/metrics/internal';
import type { Cohort } from '@murmuration/secure';
import { preciseSamplesMin, summarizedPatientsMin } from '../eval/defaults.ts';
import { cohortSection } from './cohort-section.ts';
import { regressionSection } from './regression-section.ts';
import type { AllSitesResults } from './results.ts';
import { type Section, whole } from './section.ts';

function metricsSection(metrics: NonNullable<Section['metrics']>, cohort: Cohort | undefined): Section {
  const { round, measured, loss, classification, regression } = metrics;
  const { rows = measured, patients = measured } = cohort ?? {};
  const title = `Model of round ${whole(round)}: ${whole(measured)} validation rows`;
  if (loss === null) return { title, notes: ['No metrics: the model has diverged.'] };
  if (measured * patients < summarizedPatientsMin * rows)
    return {
      title,
      notes: [`Metrics of fewer than about ${summarizedPatientsMin} patients are suppressed.`],
    };
  const isSmall = describeMetrics(metrics).outcomes.some(([, count]) => count < preciseSamplesMin);
  return {
    title,
    metrics,
    cautions: [
      'Internal validation: the split may have chosen when training stopped, so the results can be optimistic.',
      isSmall &&
        `Small sample: with fewer than ${preciseSamplesMin} rows of an outcome, the intervals may be too narrow.`,
      classification && patients < rows && 'Patients have several rows, which these intervals ignore.',
    ].filter((caution) => typeof caution === 'string'),
    notes: classification
      ? ['The metrics come from histograms of the predicted log-odds.']
      : [
          regression ? 'The sums give no intervals.' : 'The sums give only the loss.',
          'Each site gets more from “murmur eval --data”.',
        ],
  };
}

function pendingInWords(pending: AllSitesResults['pending']): readonly string[] {
  if (pending.length === 0) return [];
  const when = pending.length === 1 ? 'They follow when training has converged or ended. ' : '';
  return [
    `Not summed yet: ${pending.join(', ')}. ${when}A sum needs all sites online; “murmur status” names the missing ones.`,
  ];
}

export const resultSections = ({
  sites,
  pending,
  cohort,
  regression,
  metrics,
}: AllSitesResults): readonly Section[] =>
  [
    {
      title: `Secure aggregation over ${sites.length} sites`,
      cautions: pendingInWords(pending),
      notes: [
        "Each site's part of these sums is masked. The sums have no noise, and every peer has them unsuppressed.",
      ],
    },
    cohort && cohortSection(cohort),
    cohort && regression && regressionSection(regression, cohort),
    metrics && metricsSection(metrics, cohort),
  ].filter((section) => section !== undefined);
