import { type MetricName, metricValues } from '@murmuration/base';
import type { MetricsReport } from '@murmuration/peer';

const labels: Readonly<Record<MetricName, string>> = {
  accuracy: 'accuracy',
  balancedAccuracy: 'balanced accuracy',
  f1: 'F1',
  auc: 'AUC',
  rmse: 'RMSE',
  mae: 'MAE',
  r2: 'R²',
};

/** Errors have the label's unit, so any magnitude. */
const inDigits = (name: MetricName, value: number, digits: number): string =>
  name === 'rmse' || name === 'mae'
    ? value.toLocaleString('en', { maximumSignificantDigits: digits + 1 })
    : value.toFixed(digits);

/** Each defined metric with its label and its value, rounded to so many decimals. */
export const metricsInWords = (
  report: MetricsReport,
  digits = 3,
): readonly { readonly name: MetricName; readonly label: string; readonly value: string }[] =>
  metricValues(report).map(([name, value]) => ({
    name,
    label: labels[name],
    value: inDigits(name, value, digits),
  }));
