/**
 * Rules against liars: from who is near to whom they make how much each voice counts. What comes of it is the mean with
 * these weights, so that a coordinate which few say is treated by all rules alike.
 */
import type { AggregationRuleName } from '@murmuration/base';
import { medianIterations } from '../defaults.ts';
import {
  byValue,
  distanceOf,
  distancesToMean,
  quantileOf,
  sumOf,
  takeWeight,
  type VoiceRule,
  type Voices,
} from './voices.ts';

/** All count as they weigh. */
const everybody: VoiceRule = ({ weights }) => weights;

/** The weighted mean again and again, in which voices further from the last one than a reach count that much less. */
function settle(voices: Voices, reachOf: (distances: readonly number[]) => number): readonly number[] {
  const { weights } = voices;
  let counts = weights;
  for (let round = 0; round < medianIterations; round++) {
    const distances = distancesToMean(voices, counts);
    const reach = reachOf(distances);
    counts = distances.map((distance, index) => {
      const weight = weights[index] as number;
      return distance > reach ? (weight * reach) / distance : weight;
    });
  }
  return counts;
}

/**
 * Centered clipping (Karimireddy, He & Jaggi 2021): what is further from the middle than the honest ones are counts as
 * if it were as far as they.
 */
const centeredClip: VoiceRule = (voices) => {
  const { weights, liars } = voices;
  const honest = (1 - liars) * sumOf(weights);
  return settle(voices, (distances) => quantileOf(distances, weights, honest));
};

/** The point with the least sum of distances to all (Weiszfeld's iterations). */
const geometricMedian: VoiceRule = (voices) => settle(voices, (distances) => Math.max(...distances) / 1_024);

/** Krum's scores (Blanchard et al. 2017): how far the nearest others are, as many as are honest for sure. */
function scoresOf(voices: Voices): number[] {
  const { weights, liars } = voices;
  const honest = (1 - liars) * sumOf(weights);
  return weights.map((_, index) => {
    const distances = weights.map((_, other) => (other === index ? 0 : distanceOf(voices, index, other)));
    const near = takeWeight(byValue(distances), weights, honest);
    return distances.reduce((sum, distance, other) => sum + (near[other] as number) * distance, 0);
  });
}

/** The one voice that is nearest to the others. */
const krum: VoiceRule = (voices) => {
  const [best] = byValue(scoresOf(voices));
  return voices.weights.map((weight, index) => (index === best ? weight : 0));
};

/** The voices nearest to the others, as many as are honest for sure. */
const multiKrum: VoiceRule = (voices) => {
  const { weights, liars } = voices;
  return takeWeight(byValue(scoresOf(voices)), weights, (1 - liars) * sumOf(weights));
};

/**
 * The rules that a run may choose, by their names in its settings. All peers must get the same bits: only + − × ÷ √ and
 * comparisons, in the order of the inputs.
 */
export const voiceRules: Readonly<Record<AggregationRuleName, VoiceRule>> = {
  mean: everybody,
  'clipped-mean': everybody,
  'centered-clip': centeredClip,
  'geometric-median': geometricMedian,
  krum,
  'multi-krum': multiKrum,
};
