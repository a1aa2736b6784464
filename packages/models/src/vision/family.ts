import type { WeightedGraph } from '../graphs/activations.ts';
import type { Config, Settings } from '../graphs/settings.ts';

export interface ImageGraph extends WeightedGraph {
  readonly settings: Settings;
  /** Of the input, in pixels. */
  readonly height: number;
  readonly width: number;
}

export interface ImageFamily {
  /** The classes of `transformers` that an export names. */
  readonly classifierClass: string;
  readonly processorClass: string;
  /** The prefix of the backbone's weights in a classifier. */
  readonly root: string;
  /** The output layer's name in files. Graphs call it `classifier`. */
  readonly output: string;
  readonly defaults: Config;
  /** Settings of variants that are not supported. */
  readonly refusedFlags?: readonly string[];
  /** What the classifier's `config.json` overrides. */
  readonly overrides?: Config;
  /** Of a convolutional network, which has no matrices for LoRA: the prefix of its last stage's weights. */
  lastStage?(settings: Settings): string;
  featureCount(settings: Settings): number;
  /** From normalized pixels [batch, 3, height, width] to the output layer's input, [batch, features]. */
  features(building: ImageGraph, pixels: string): string;
}
