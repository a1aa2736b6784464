import { baselineWarning, describeMetrics } from '@murmuration/base/metrics';
import type { Cohort } from '@murmuration/secure';
import { preciseSamplesMin, summarizedPatientsMin } from '../eval/defaults.ts';
import { whole } from '../metrics-in-words.ts';
import { isSmall, type Section, sentences } from './section.ts';

type Metrics = NonNullable<Section['metrics']> & { readonly round?: number };

const ofSurvival =
  "Harrell's concordance compares patients within each site. The observed risk is the mean of the sites' Kaplan–Meier estimates. " +
  'Calibration and the Brier score are weighted by the inverse probability of censoring, and lack sites whose follow-up ends before the horizon.';

/** Of the trained model or, without a round, of a regression. */
export function metricsSection(metrics: Metrics, cohort: Cohort | undefined, rowsMin: number): Section {
  const { round, measured, loss, classification, regression, survival } = metrics;
  const { rows = 1, patients = 1 } = cohort ?? {};
  const isPart = round === undefined;
  const heading = {
    isPart,
    title: isPart
      ? 'Cross-validated performance'
      : `Trained model of round ${whole(round)}: ${whole(measured)} validation rows`,
  };
  if (loss === null && measured > 0) return { ...heading, notes: ['No metrics: the model has diverged.'] };
  const counts = describeMetrics(metrics).outcomes.map(([, count]) => count);
  const revealed = survival ? [survival.atHorizon.events] : counts.length === 2 ? counts : [];
  if (measured * patients < summarizedPatientsMin * rows || revealed.some((count) => isSmall(count, rowsMin)))
    return {
      ...heading,
      notes: [
        `Metrics of fewer than about ${summarizedPatientsMin} patients, or ${Math.ceil(rowsMin)} rows of an outcome, are suppressed.`,
      ],
    };
  return {
    ...heading,
    metrics,
    cautions: sentences(
      baselineWarning(metrics),
      !isPart &&
        'Internal validation: the split may have chosen when training stopped, so the results can be optimistic.',
      counts.some((count) => count < preciseSamplesMin) &&
        `Small sample: with fewer than ${preciseSamplesMin} rows of an outcome, the intervals may be too narrow.`,
      !regression && patients < rows && 'Patients have several rows, which these intervals ignore.',
      survival &&
        cohort?.columns[0]?.categories?.[2] &&
        'Competing events count as censoring, so these risks exceed the cumulative incidence.',
    ),
    notes: sentences(
      isPart &&
        'Each site splits its patients into 10 folds, stratified by a binary outcome. A fold is predicted after one Newton step from the pooled fit, without that fold.',
      classification && 'The metrics come from groups of patients with similar predictions.',
      regression && 'The sums give no intervals.',
      survival && ofSurvival,
      'A site with only a few such patients is left out.',
      !isPart && !classification && 'Each site gets more from “murmur eval --data”.',
    ),
  };
}
