/** Speech recognition. The benchmark `speech` checks these together. */
import { adapterDeltas } from './init.ts';

export const speechDefaults = {
  train: { kind: 'lora', rank: 32 },
  /** Up to so many frozen weights stay float32: a pass over one clip would mostly dequantize them. */
  exactWeightsMax: 300e6,
  /** For the pretrained weights themselves, as OpenAI advises for whisper-tiny. */
  fullLearningRate: 3.75e-5,
  /** Clips that decide which language token the run borrows. */
  detectedClips: 8,
} as const;

/** Windows differ in length, so each is a micro-batch of its own. */
export const speechPreset = {
  batch: 1,
  accumulate: 4,
  steps: 4,
  learningRate: 1.5e-3,
  warmupRounds: 2,
  k: 1_024,
  bits: 4,
  grace: 60,
  delta: adapterDeltas,
  openEnded: { kind: 'cosine', floor: 0.1, floorRound: 40 },
  rules: { 'stopping.improvement': 0.005, 'stopping.patienceEpochs': 1, 'stopping.patienceStepsMin': 40 },
} as const;
