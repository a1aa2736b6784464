import type { ModelSize } from '../train/recipes/fine-tuning-plan.ts';

/**
 * A decoder with this many weights, for estimates before its graph is downloaded. The width is within 20 % of that of
 * SmolLM2 and Qwen3, up to 1.7 billion weights.
 */
export function typicalModel(weights: number, vocabulary: number): ModelSize {
  const width = Math.ceil(Math.sqrt(weights) / 20);
  const length = Math.max(1, Math.round((weights - vocabulary * width) / (2 * width ** 2)));
  const shapes = [[vocabulary, width], ...Array.from({ length }, () => [width, 2 * width])];
  return { shapes, width, contextMax: Number.POSITIVE_INFINITY };
}
