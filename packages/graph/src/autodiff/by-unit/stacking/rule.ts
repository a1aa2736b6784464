/**
 * How one operator's node over one unit becomes nodes over a batch of units that know nothing of each other. A value
 * that differs from unit to unit is stacked: the units' values lie one after another along axis 0, so [4, 3] becomes
 * [batch·4, 3], and a number becomes a list. In memory that is the same as [batch, 4, 3], with the units `apart`, and
 * as any other shape that begins with the batch: a rule may return whichever it has.
 */
import type { Attributes, Node } from '../../../onnx/model.ts';
import type { Backward } from '../../backward.ts';

/** What a stacking rule sees of its node. Shapes are those of one unit. */
export interface StackingContext {
  readonly node: Node;
  readonly batch: number;
  readonly backward: Backward;
  /** Adds a node with one output. */
  op(operator: string, inputs: readonly string[], attributes?: Attributes, domain?: string): string;
  /** Adds the node itself, with other inputs and perhaps other attributes, and gives its outputs. */
  again(inputs: readonly string[], attributes?: Attributes): readonly string[];
  /** The positions of the node's inputs. */
  readonly indices: readonly number[];
  has(index: number): boolean;
  isStacked(index: number): boolean;
  shape(index: number): readonly number[];
  outputShape(index: number): readonly number[];
  /** The input as the batch graph has it: stacked or, if it is the same for all units, as it was. */
  input(index: number): string;
  /**
   * A stacked input with the units along an axis of their own, in front, and its other axes filled up to a rank with 1;
   * an input that is the same for all units stays as it was.
   */
  apart(index: number, rank?: number): string;
  /** The same, but an input that is the same for all units is repeated. */
  repeated(index: number, rank?: number): string;
  /** The input stacked, also if it is the same for all units. */
  stacked(index: number): string;
}

/** Gives the node's outputs, each with the units in front; undefined where the units cannot be kept apart. */
export type StackingRule = (context: StackingContext) => readonly string[] | undefined;

/** Rules by operator; `domain:operator` for those outside ONNX's own domain. */
export type StackingRules = Readonly<Record<string, StackingRule>>;

/** One rule for operators that are listed with spaces between them. */
export const tableOf = (rule: StackingRule, operators: string): StackingRules =>
  Object.fromEntries(operators.split(' ').map((operator) => [operator, rule]));

/** Whether nothing but the first input differs from unit to unit. */
export const onlyFirstIsStacked = ({ indices, isStacked }: StackingContext): boolean =>
  indices.every((index) => isStacked(index) === (index === 0));
