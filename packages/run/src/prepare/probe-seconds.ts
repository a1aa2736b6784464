/** How long a site computes in a run with a probe, on one AVX2 core, from the sizes of model and data alone. */

import { sumsLength, tuningRules } from '@murmuration/delta';
import { countOf, fixDimensions, inferShapes, type Model } from '@murmuration/graph';
import type { RunModel } from '@murmuration/peer';
import { probePresets } from '@murmuration/recipe/presets';
import { probeTuning } from '@murmuration/training';

/** Of a forward pass, and of starting a peer. A step of LoRA costs `stepFactor` forward passes. */
const cost = { multiplyAddSeconds: 3e-11, startSeconds: 8, stepFactor: 2.6 } as const;
/** Of a round that trains the head alone. Most of it copies and hashes the sums. */
const roundCost = { seconds: 0.04, valueSeconds: 1.7e-7 } as const;

type Checks = (typeof probeTuning)['encoderChecks' | 'layerChecks'];

export interface ProbeEstimate {
  /** This site's records. */
  readonly records: number;
  /** Until its class sums are sent. */
  readonly sumsSeconds: number;
  /** The longest fine-tuning after them; absent with differential privacy. */
  readonly tuningSecondsMax?: number;
}

function multiplyAddsOf(model: Model): number {
  const values = inferShapes(model);
  const shapeOf = (name = ''): number[] => (values.get(name)?.shape ?? []).map(Number);
  return model.graph.nodes.reduce((sum, { operator, inputs: [x, weight], outputs: [y] }) => {
    if (!['Conv', 'Gemm', 'MatMul'].includes(operator)) return sum;
    const inner = operator === 'Conv' ? countOf(shapeOf(weight).slice(1)) : (shapeOf(x).at(-1) ?? 0);
    return sum + (inner * countOf(shapeOf(y)) || 0);
  }, 0);
}

/** `tokens`: the mean length of a text. */
export function estimateProbe(
  { graph, probe }: Pick<RunModel, 'graph' | 'probe'>,
  {
    records,
    tokens = 1,
    tunes,
  }: { readonly records: number; readonly tokens?: number; readonly tunes: 'encoder' | 'layer' | undefined },
): ProbeEstimate {
  const one = fixDimensions(graph, { batch: 1, tokens: Math.ceil(tokens) });
  const passSeconds = records * multiplyAddsOf(one) * cost.multiplyAddSeconds;
  const stepsMax = ({ epochs, stepsMin }: Checks, batch: number): number =>
    tuningRules.checksMax * Math.max(stepsMin, (epochs * records) / batch);
  const { texts, images } = probePresets;
  const epochsMax = (stepsMax(probeTuning.encoderChecks, texts.batch) * texts.batch) / records;
  const roundSeconds = roundCost.seconds + roundCost.valueSeconds * (probe ? sumsLength(probe) : 0);
  const tuning = {
    encoder: epochsMax * cost.stepFactor * passSeconds,
    layer: stepsMax(probeTuning.layerChecks, images.batch) * roundSeconds,
  };
  return {
    records,
    sumsSeconds: cost.startSeconds + passSeconds,
    ...(tunes && { tuningSecondsMax: tuning[tunes] }),
  };
}
