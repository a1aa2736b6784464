import { byKey, type Figures, fixed, markdown } from '../cells.ts';

type Report = Figures & Partial<Record<'sizesOwnPercent' | 'sizesAlikeOwnPercent', readonly number[]>>;

export const table = (report: Report): string[] => [
  markdown(
    ['Text of the peer', 'Equal weights', '`--weights text`'],
    ['8 KB', '80 KB', '800 KB'].map((size, at) => [
      size,
      fixed(report.sizesAlikeOwnPercent?.[at], 0, '%'),
      fixed(report.sizesOwnPercent?.[at], 0, '%'),
    ]),
  ),
  byKey(report, [
    ['withoutAttackPercent', 'No attacker: the robust rules against the mean', 2],
    ['attackedLossPercent', 'The worst of these attacks', 1],
    ['opposedLossPercent', "Reversing the update from one honest peer's text"],
  ]),
];
