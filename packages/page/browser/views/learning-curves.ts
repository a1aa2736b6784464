/** What the learning view shows, from what the page has heard. */

import type { Comparison, MeasuredRound, SetCurves } from '@murmuration/run';
import type { Heard } from '../connection.ts';
import type { Words } from '../words.ts';
import type { Curve } from './chart.tsx';

/** As the chart has it, with losses by round; of text in bits per byte. */
export type NamedCurve = Omit<Curve, 'values'> & { readonly values: ReadonlyMap<number, number> };

/** One for each set, again from the first where there are more. */
export const colors = ['--accent', '--second', '--third', '--fourth', '--fifth', '--sixth'] as const;

const unitsOf = ({ picture }: Heard): number => (picture?.run.unit === 'samples' ? 1 : Math.LN2);

/** On a public page there are no sets, but what its peer measures on its own data. */
const setsOf = ({ curves, sets }: Heard): readonly SetCurves[] =>
  sets ?? [{ common: curves.heldOut, alone: [] }];

/** The common model on each set as a line, and this peer alone as a dashed one of the same colour. */
export function measuredCurves(heard: Heard, { texts, say }: Words): readonly NamedCurve[] {
  const { heldOut, onSet, alone: alones, aloneOnSet } = texts.learning;
  const unit = unitsOf(heard);
  const valuesOf = (points: readonly MeasuredRound[]): NamedCurve['values'] =>
    new Map(points.map(({ round, loss }) => [round, loss / unit]));
  return setsOf(heard)
    .flatMap(({ set, common, alone }, index) => {
      const color = colors[index % colors.length] as string;
      const nameOf = (own: string, ofSet: string): string => (set === undefined ? own : say(ofSet, { set }));
      return [
        { name: nameOf(heldOut, onSet), color, values: valuesOf(common) },
        { name: nameOf(alones, aloneOnSet), color, isDashed: true, values: valuesOf(alone) },
      ];
    })
    .filter(({ values }) => values.size > 0);
}

/** What the peers say of their training. Where there is more to compare, it is shown when somebody asks. */
export function trainedCurves(heard: Heard, { texts }: Words, isHidden: boolean): readonly NamedCurve[] {
  const unit = unitsOf(heard);
  const valuesOf = (name: 'loss' | 'meanLoss'): NamedCurve['values'] =>
    new Map(
      heard.curves.rounds.flatMap((one) => (one[name] === undefined ? [] : [[one.round, one[name] / unit]])),
    );
  const { own, all } = texts.learning;
  return [
    { name: own, color: isHidden ? '--quiet' : '--second', isHidden, values: valuesOf('loss') },
    { name: all, color: '--quiet', isHidden, values: valuesOf('meanLoss') },
  ].filter(({ values }) => values.size > 0);
}

/** A value of the chart as a row of a table. */
export interface ChartRow {
  readonly name: string;
  readonly round: number;
  readonly value: number;
}

/** So many rounds are in the table, spread over all of them, with the newest one. */
const tableRoundsMax = 25;

/** The newest first: where the common model was measured, or wherever somebody trained if nobody measures it here. */
export function rowsOf(measured: readonly NamedCurve[], trained: readonly NamedCurve[]): readonly ChartRow[] {
  const told = measured.length > 0 ? measured : trained;
  const rounds = [...new Set(told.flatMap(({ values }) => [...values.keys()]))].sort((a, b) => b - a);
  const each = Math.ceil(rounds.length / tableRoundsMax);
  return rounds
    .filter((_, index) => index % each === 0)
    .flatMap((round) =>
      [...measured, ...trained].flatMap(({ name, values }) => {
        const value = values.get(round);
        return value === undefined ? [] : [{ name, round, value }];
      }),
    );
}

/** Who is ahead on this peer's own data, and by how much. */
export function leadInWords(heard: Heard, { texts, say, decimal }: Words): string | undefined {
  const own = setsOf(heard).find(({ set }) => set === undefined);
  if (!own?.comparison) return undefined;
  const { round, ...losses }: Comparison = own.comparison;
  const unit = unitsOf(heard);
  const [common, alone] = [losses.common / unit, losses.alone / unit];
  const { lead, leadOfLoss, more, less, same } = texts.learning;
  const gap = decimal(Math.abs(alone - common));
  return say(unit === 1 ? leadOfLoss : lead, {
    round,
    common: decimal(common),
    alone: decimal(alone),
    gap: gap === decimal(0) ? same : say(alone > common ? more : less, { gap }),
  });
}
