/** How models do on a site's validation split, by the Brier score: unlike the log loss it is bounded. */
import { addScaled, dot, type ProbeSettings } from '@murmuration/base';
import { curveLength, type Discriminant, temperatures } from '@murmuration/delta';
import { type Noise, noised, normOf } from './noisy-sums.ts';
import { brierScore, type ProbeRecord } from './records.ts';

/** A record's score moves by about 1 over two or three temperatures, so few curves are longer. */
const curveNormMax = 0.7;

/** Returns a record's Brier score at a temperature. */
function scorer(
  { features, labels }: ProbeRecord,
  head: readonly Discriminant[],
  probe: ProbeSettings,
): (temperature: number) => number {
  const centered = features.map((value) => value - probe.offset);
  const scores = head.map(({ weights, bias }) => dot(weights, centered) + bias);
  return (temperature) =>
    brierScore(
      head.map(({ prior }, label) => (scores[label] as number) / temperature + prior),
      labels,
      probe,
    );
}

/** The curve that `temperatureOf` reads: one Gaussian mechanism. */
export function noisyCurve(
  records: readonly ProbeRecord[],
  head: readonly Discriminant[],
  probe: ProbeSettings,
  noise: Noise,
): Float32Array {
  const exact = new Float64Array(curveLength - 1);
  for (const record of records) {
    const scores = temperatures.map(scorer(record, head, probe));
    const rises = scores.slice(1).map((score, at) => score - (scores[at] as number));
    if (rises.every(Number.isFinite))
      addScaled(exact, rises, record.weight * Math.min(1, curveNormMax / normOf(rises)));
  }
  const deviation = noise.multiplier * curveNormMax;
  return Float32Array.of(...noised(exact, deviation, noise), deviation * deviation);
}

export const scoreOfHead = (
  records: readonly ProbeRecord[],
  head: readonly Discriminant[],
  probe: ProbeSettings,
  temperature: number,
): number => records.reduce((sum, record) => sum + scorer(record, head, probe)(temperature), 0);

/** The logits of the output layer in some parameters. */
export function logitsOf(
  { features }: ProbeRecord,
  parameters: Float32Array,
  probe: ProbeSettings,
): number[] {
  const { classes, width, weight, bias } = probe;
  return Array.from(
    { length: classes },
    (_, label) =>
      dot(features, parameters.subarray(weight + label * width)) + (parameters[bias + label] as number),
  );
}

export const scoreOfModel = (
  records: readonly ProbeRecord[],
  parameters: Float32Array,
  probe: ProbeSettings,
): number =>
  records.reduce(
    (sum, record) => sum + brierScore(logitsOf(record, parameters, probe), record.labels, probe),
    0,
  );
