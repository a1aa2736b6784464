/** Time and memory of fine-tuning an open language model on the CPU, from its sizes alone. */

import { processesBytes, roleNeeds } from '@murmuration/base';
import { machineMemory } from '@murmuration/system';
import { cost, integerShareMax, largeFrozenValues, passTokensMax } from '../defaults.ts';

export interface TrainingSizes {
  /** Of the model's weights. */
  readonly shapes: readonly (readonly number[])[];
  /** Its hidden size. */
  readonly width: number;
  /** Parameters that train. Fewer than the model's weights means adapters beside 8-bit matrices. */
  readonly trained: number;
  /** What the frozen weights take; as at 8 bits unless given. */
  readonly frozenBytes?: number;
  /** Tokens of the longest sample. */
  readonly sampleTokens: number;
  /** This machine's unless given. */
  readonly machineBytes?: number;
}

export interface TrainingEstimate {
  /** Forward and backward on one AVX2 core, if every token is learned and no prefix is shared. */
  readonly secondsPerToken: number;
  /** Peak of the engine's process. */
  readonly memoryBytes: number;
}

/** Fitted to SmolLM2-135M and DistilGPT2 with LoRA. */
export function estimateTraining(sizes: TrainingSizes): TrainingEstimate {
  const { shapes, width, trained, sampleTokens, machineBytes = machineMemory().bytes } = sizes;
  const counts = shapes.map((shape) => shape.reduce((product, size) => product * size, 1));
  const all = counts.reduce((sum, count) => sum + count, 0);
  const head = Math.max(...counts);
  const body = counts.reduce((sum, count) => sum + (count < head ? count : 0), 0);
  const hasAdapters = trained < body;
  const recomputes = hasAdapters && all > largeFrozenValues;
  const hasIntegers = hasAdapters && !recomputes && 2 * body <= integerShareMax * machineBytes;
  const products = body * (hasIntegers ? cost.integerSeconds : cost.floatSeconds) + head * cost.floatSeconds;
  const passTokens = Math.max(passTokensMax, sampleTokens);
  const attention = (body / width) * passTokens * cost.attentionSeconds;
  const frozenBytes = hasAdapters ? (sizes.frozenBytes ?? cost.frozenBytes * all) : 0;
  const model = { parameters: trained, frozenValues: all, frozenBytes, hasInitialBlob: false, deltaBytes: 0 };
  const weightBytes =
    roleNeeds(model, 'training').memoryBytes - processesBytes + (hasIntegers ? 2 * body : 0);
  const tokenBytes =
    ((recomputes ? cost.checkpointedBytes : cost.activationBytes) * body + cost.logitBytes * head) / width;
  return {
    // Weights that train need a third product, for their own gradient, and so does a recomputed forward pass.
    secondsPerToken: (hasAdapters && !recomputes ? 1 : 1.5) * products + attention,
    memoryBytes: Math.round(cost.processBytes + weightBytes + passTokens * tokenBytes),
  };
}
