import { byKey, type Figures, fixed, markdown } from '../cells.ts';

export const table = (report: Figures & { readonly readMBPerSecond: Figures }): string[] => [
  markdown(Object.keys(report.readMBPerSecond), [
    Object.values(report.readMBPerSecond).map((speed) => fixed(speed, 1)),
  ]),
  byKey(report, [
    ['tokensPerSecondPerCore', 'Tokenization from file to file, with a vocabulary of 16,384'],
    ['memoryMB10GB', 'Peak memory for all text as byte tokens, including Node'],
    ['secondStartSeconds', 'Restart with those tokens cached', 2],
  ]),
];
