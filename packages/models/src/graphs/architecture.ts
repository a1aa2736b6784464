/**
 * How an architecture is described. All have the same plan: an embedding, layers of causal attention (or a short
 * convolution, or linear attention) and a perceptron, each added to the stream, a last norm and a head.
 */

import type { Rotary, RotaryForm } from './rotary.ts';
import type { Settings, SettingsForm } from './settings.ts';

/** Heads of linear attention; each head of queries and keys serves as many heads of values. */
export interface LinearHeads {
  readonly heads: number;
  readonly keyHeads: number;
  readonly keyWidth: number;
  readonly valueWidth: number;
}

export interface LayerSizes {
  readonly innerWidth: number;
  /** Heads of keys and values; each serves as many heads of queries. */
  readonly keyHeads: number;
  readonly headWidth: number;
}

/** What one layer's attention does in its own way. */
export interface Layer {
  /** Queries times keys are multiplied by it. */
  readonly scale: number;
  /** How many tokens a query sees, itself included; all unless given. */
  readonly window?: number;
  readonly rotary?: Rotary;
  /** A convolution over so many tokens takes the place of attention. */
  readonly taps?: number;
  /** Linear attention follows that convolution. */
  readonly linear?: LinearHeads;
  /** In place of the decoder's. */
  readonly sizes?: LayerSizes;
  /** The earlier layer whose keys and values it reuses. */
  readonly keysFrom?: number;
  /** The matrix of keys gives the values, too. */
  readonly keysAreValues?: true;
}

/** Names of norms, relative to their layer. */
export interface Norms {
  readonly before?: string;
  /** On what a block adds to the stream. */
  readonly after?: string;
}

/** Names of an attention's weights, relative to its layer and without `.weight` and `.bias`. */
export interface AttentionWeights extends Norms {
  /**
   * Three matrices; or one with the outputs for all queries, all keys and all values; or one with those for each head
   * in turn.
   */
  readonly inputs:
    | { readonly query: string; readonly key: string; readonly value: string }
    | { readonly joined: string; readonly order: 'by-kind' | 'by-head' };
  readonly output: string;
  /** Each head's query is followed by a gate for its output. */
  readonly gated?: true;
  /** Norms of queries and keys: each head by itself, or all heads together. */
  readonly norms?: { readonly query: string; readonly key: string; readonly over: 'head' | 'heads' };
  /** Each head of values has an RMS norm without weights. */
  readonly normsValues?: true;
}

/** Names of a perceptron's weights; one with a gate has it by itself, or joined with `up` in front. */
export interface PerceptronWeights extends Norms {
  readonly gate?: string;
  readonly joinedGate?: true;
  readonly up: string;
  readonly down: string;
}

/** Names of a gated convolution's weights. Its norm is that of the attention whose place it takes. */
export interface ConvolutionWeights {
  readonly input: string;
  readonly kernel: string;
  readonly output: string;
}

/** What tells an architecture from others. */
export interface Architecture extends RotaryForm {
  readonly settings: SettingsForm;
  readonly weights: {
    /** What stands before the names of all weights but the head's; the first that the file has. */
    readonly roots: readonly string[];
    readonly embedding: string;
    /** Learned positions, which are added to the embedding. */
    readonly positions?: string;
    readonly layers: string;
    readonly norm: string;
    /** The first that the file has. */
    readonly heads: readonly string[];
    readonly attention: AttentionWeights;
    readonly convolution?: ConvolutionWeights;
    /** What stands before the names of a Gated DeltaNet's weights. */
    readonly linearAttention?: string;
    readonly perceptron: PerceptronWeights;
    /** One number that multiplies a layer's output. */
    readonly layerScalar?: string;
    /** Matrices lie as [in, out]. */
    readonly inputsFirst?: true;
    /** What the file may have beside the decoder. */
    readonly beside?: RegExp;
  };
  readonly norm: 'mean-square' | 'mean-square-plus-one' | 'mean-and-variance';
  /** The perceptron's width, where that is not `intermediate_size`. */
  readonly innerWidth?: (settings: Settings) => number;
  /** Whether a layer has rotary embeddings; all unless given. */
  readonly turnsIn?: (settings: Settings, layer: number) => boolean;
  /** Queries grow with their position, by `llama_4_scaling_beta`. */
  readonly growsQueries?: true;
  /** The file has factors for the embedding, the scores, the blocks' outputs and the logits. */
  readonly hasMultipliers?: true;
  /** The embedding is multiplied by the root of its width. */
  readonly scalesEmbedding?: true;
  /** Scores of attention have a limit, where the file gives one. */
  readonly capsScores?: boolean;
  /** Whether a layer's attention looks back through a window, unless `layer_types` says so. */
  readonly slides?: (settings: Settings, layer: number) => boolean;
  /** The last layer has no window, whatever `layer_types` lists. */
  readonly endsWithFull?: true;
  /** What a layer's attention and sizes have of their own, given the kinds of all layers. */
  readonly ownOf?: (settings: Settings, kinds: readonly string[], layer: number) => Partial<Layer>;
  /** The file may have per-layer embeddings, of `hidden_size_per_layer_input` values. */
  readonly embedsPerLayer?: true;
  /** Other settings with which the architecture is known: with another value it is refused. */
  readonly only?: Readonly<Record<string, boolean | number | string>>;
}
