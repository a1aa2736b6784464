import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MetricsReport } from '@murmuration/peer';
import { metricsParagraphs } from '../../src/terminal/metrics-view.ts';
import { textWidth } from '../../src/words/text-width.ts';

/** Each class has 1,000 hits. The last one is also taken for the first 250 times. */
function reportOf(classes: readonly string[]): MetricsReport {
  const last = classes.length - 1;
  const countAt = (actual: number, predicted: number): number =>
    actual === predicted ? 1_000 : actual === last && predicted === 0 ? 250 : 0;
  return {
    classification: {
      accuracy: 0.9,
      balancedAccuracy: 0.8,
      f1: 0.7,
      auc: 0.95,
      classes,
      precision: classes.map((_, index) => (index === 0 ? 0.8 : 1)),
      recall: classes.map((_, index) => (index === last ? 0.8 : 1)),
      support: classes.map((_, index) => (index === last ? 1_250 : 1_000)),
      confusion: classes.map((_, actual) => classes.map((__, predicted) => countAt(actual, predicted))),
      topConfusions: [{ actual: classes[last] as string, predicted: classes[0] as string, count: 250 }],
    },
  };
}

const textOf = (report: MetricsReport): string => metricsParagraphs(report).join('\n\n');
const named = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `${index}\x1b\n${'肺炎'.repeat(40)}`);

test('metricsParagraphs names the positive class, and the rows and columns of the matrix', () => {
  assert.equal(
    textOf(reportOf(['benign', 'malignant'])),
    `accuracy           0.9000
balanced accuracy  0.8000
F1                 0.7000  positive class: malignant
AUC                0.9500

class      precision  recall  samples
─────────  ─────────  ──────  ───────
benign        0.8000  1.0000    1,000
malignant     1.0000  0.8000    1,250

actual \\ predicted  benign  malignant
──────────────────  ──────  ─────────
benign               1,000          0
malignant              250      1,000`,
  );
});

test('metricsParagraphs fits 80 columns and a screen or two, whatever the classes are', () => {
  for (const count of [2, 8, 20, 1_000]) {
    const text = textOf(reportOf(named(count)));
    const lines = text.split('\n');
    assert.ok(lines.length < 60 && lines.every((line) => textWidth(line) <= 80), text);
    assert.ok(!text.includes('\x1b') && / 250\b/.test(text), text);
  }
  assert.match(textOf(reportOf(named(1_000))), /Lowest recall among 1,000 classes.*\n.*\n.*\n999 /);
});

test('metricsParagraphs gives the reason for a missing AUC, and nothing for other models', () => {
  const { classification } = reportOf(['a', 'b']);
  assert.ok(classification);
  const text = textOf({ classification: { ...classification, auc: null, aucOmitted: 'one-class' } });
  assert.match(text, /^AUC +undefined: the data have only one class$/m);
  assert.deepEqual(metricsParagraphs({}), []);
});
