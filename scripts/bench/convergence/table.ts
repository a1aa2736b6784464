import { byKey, type Figures } from '../cells.ts';

export const table = (report: Figures): string =>
  byKey(report, [
    ['dataParallelLoss', 'Mean of three seeds', 4],
    ['oursLoss', 'The same', 4],
    ['dilocoLoss', 'One seed, at a compression of 40', 4],
    ['soloLoss', 'Alone, one seed', 4],
    ['gapPercent', 'Ours above data-parallel', 1],
    ['bytesTimesFewer', 'Our compression'],
  ]);
