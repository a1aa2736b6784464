/** What a lowering is: how one operator is written by smaller ones. `passes/lower-operators.ts` applies them. */
import type { Dimension, Node } from '../../onnx/model.ts';
import type { Backward } from '../backward.ts';

/** What a lowering sees of its node. */
export interface LoweringContext {
  readonly node: Node;
  /** Appends to the graph, and knows what every value is. */
  readonly backward: Backward;
  readonly op: Backward['op'];
  readonly ops: Backward['ops'];
  /** The name of the node's input at an index; the empty name if it is left out. */
  input(index: number): string;
  /** Whether a parameter reaches the input at an index. */
  isReached(index: number): boolean;
  /** Whether the node has an output at an index. */
  has(output: number): boolean;
  shapeOf(value: string): readonly Dimension[];
  /** A dimension that must be a number. Throws `AutodiffError` `unknown-shape`. */
  sizeOf(value: string, axis: number): number;
  /** A constant without dimensions, of the float type of the node's first input. */
  number(value: number): string;
  /** A value that several lowered nodes share: made when first asked for. */
  once(key: string, make: () => string): string;
  /** Ends the lowering: something about the node is not supported. Throws `AutodiffError` `unsupported`. */
  refuse(reason: string): never;
}

/**
 * Gives the values that take the place of a node's outputs, in order; an output without one must have no reader.
 * Gives undefined to leave the node as it is.
 */
export type Lowering = (context: LoweringContext) => readonly (string | undefined)[] | undefined;

/** Lowerings by operator; `domain:operator` for those outside ONNX's own domain. */
export type Lowerings = Readonly<Record<string, Lowering>>;

/** How tables of lowerings call a node's operator. */
export const operatorKey = ({ domain, operator }: Node): string =>
  domain === '' ? operator : `${domain}:${operator}`;
