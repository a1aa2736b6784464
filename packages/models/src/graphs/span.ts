/**
 * Which tokens a graph reads: all of its texts, as training does, or those that come after what it read before, whose
 * keys and values are handed in and out.
 */
import { type GraphBuilder, int } from '@murmuration/graph';

/** Added to a score, this leaves nothing of its probability. */
export const hidden = -1e9;

/** What depends on where the tokens stand. All names are those of values in the graph. */
export interface Span {
  /** [batch, tokens]. */
  readonly tokens: string;
  /** Numbers of texts and of tokens in each that are read, lists of one integer. */
  readonly batch: string;
  readonly length: string;
  /** The same with the tokens of before. */
  readonly total: string;
  /** The places for which there are angles, a list. */
  places(): string;
  /** Which of them each token has: one for all texts, or [batch, tokens]. */
  readonly placed: string;
  /** Rows of a table of learned positions, to be added to the tokens' vectors. */
  positionsIn(table: string): string;
  /** For a layer's rows x [batch·tokens, width]: those of the tokens `lag` places earlier, zeros before a text begins. */
  lookBack(
    layer: number,
    x: string,
    sizes: readonly [lagMax: number, width: number],
  ): (lag: number) => string;
  /** A layer's recurrent state [batch, ...sizes]. */
  stateOf(layer: number, sizes: readonly [number, number, number]): RecurrentState;
  /** Indices of the tokens whose logits are wanted, [predictions]; all unless given. */
  readonly predicting?: string;
  /** What tells which tokens a query sees. */
  readonly sight: Sight | WholeAttention;
}

export interface RecurrentState {
  /** Before the tokens that are read. */
  readonly first: string;
  /** Takes the state after them. */
  keep(last: string): void;
}

/** Attention in single nodes, as training knows it. */
export interface Sight {
  /** What is added to scores [batch, heads, tokens, total]; `window`: how many tokens a query sees at most. */
  mask(window: number | undefined): string;
  /** Keys and values [batch, heads, total, width of a head] of one layer, given those of the tokens that are read. */
  withEarlier(layer: number, key: string, value: string): readonly [string, string];
}

/** One layer's attention, after its queries and keys were turned by their positions. */
export interface Attended {
  /** Each [batch, tokens, heads·width]. */
  readonly query: string;
  readonly key: string;
  readonly value: string;
  readonly layer: number;
  readonly keyHeads: number;
  readonly headWidth: number;
  readonly scale: number;
  /** How many tokens a query sees at most. */
  readonly window: number | undefined;
}

/** Attention as one node, which knows by itself what a query sees. */
export interface WholeAttention {
  /** The width to which heads must be filled up. */
  widthFor(headWidth: number): number;
  /** What the queries make of the values, [batch, tokens, heads·width]. */
  attend(attended: Attended): string;
}

export interface SpanInit {
  readonly graph: GraphBuilder;
  /** The value that `make` adds to the graph, once for each key. */
  once(key: string, make: () => string): string;
}

/** One size of a value, a list of one integer. */
export const sizeOf = (graph: GraphBuilder, value: string, axis: number, name: string): string =>
  graph.node('Shape', [value], { start: int(axis), end: int(axis + 1) }, name);
