import type { StackingContext } from './rule.ts';

/** The positions of a node's inputs. */
export const indicesOf = (context: StackingContext): readonly number[] =>
  Array.from({ length: context.inputs }, (_, index) => index);

/** Whether nothing but the first input differs from unit to unit. */
export const onlyFirstIsStacked = (context: StackingContext): boolean =>
  indicesOf(context).every((index) => context.isStacked(index) === (index === 0));
