/** The gradients of some parameters, unit by unit, in whichever form is cheapest to measure and to sum. */

import { int } from '../../onnx/model.ts';
import { castTo } from '../../onnx/tensor-data.ts';
import type { Backward } from '../backward.ts';

export const inFloat64 = ({ op }: Backward, value: string): string => op('Cast', [value], castTo('float64'));

/** What each unit's gradient is multiplied by before it is added. */
export interface UnitFactors {
  /** [batch] */
  readonly factors: string;
  /** Truth values [batch]: whatever belongs to other units may be no number, and is left out. */
  readonly usable: string;
}

/** One form of gradients. */
export interface GradientPart {
  /** Squares of the lengths of each unit's gradients, to be added up: float64 [batch] each. */
  readonly squares: readonly string[];
  /** The same of bounds on how far rounding takes what `sum` adds from what was measured. */
  readonly squaredErrors: readonly string[];
  /** By parameter, the sum over the units. */
  sum(by: UnitFactors): ReadonlyMap<string, string>;
}

/** Gradients as they are, each unit's as a row: cheap where a parameter is small, and whatever reads it. */
export function gradientRows(
  backward: Backward,
  batch: number,
  gradients: ReadonlyMap<string, string>,
): GradientPart {
  const { op, graph } = backward;
  const shape = graph.int64s([batch, -1]);
  const rows = [...gradients].map(
    ([parameter, gradient]) => [parameter, op('Reshape', [gradient, shape])] as const,
  );
  return {
    squares: rows.map(([, row]) =>
      op('ReduceSumSquare', [inFloat64(backward, row), graph.int64s([1])], { keepdims: int(0) }),
    ),
    squaredErrors: [],
    sum({ factors, usable }) {
      const column = op('Reshape', [usable, graph.int64s([batch, 1])]);
      const line = op('Reshape', [factors, graph.int64s([1, batch])]);
      return new Map(
        rows.map(([parameter, row]) => {
          const clean = op('Where', [column, row, graph.float32(0)]);
          return [parameter, backward.reshapeLike(op('Gemm', [line, clean]), parameter)];
        }),
      );
    },
  };
}
