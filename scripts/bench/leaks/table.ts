import { fixed, markdown } from '../cells.ts';
import type { Finding } from './finding.ts';

type BySetting = Readonly<Record<string, readonly Finding[]>>;

export const table = (report: { readonly open: BySetting; readonly protected?: BySetting }): string =>
  markdown(
    ['Setting', 'Attack', 'Metric', 'Chance', 'Control', 'No DP', 'DP'],
    Object.entries(report.open).flatMap(([setting, findings]) =>
      findings.map(({ attack, measure, guess, control, found }, at) => [
        at === 0 ? `\`${setting}\`` : '',
        attack,
        measure,
        ...[guess, control, found, report.protected?.[setting]?.[at]?.found].map((value) => fixed(value, 2)),
      ]),
    ),
  );
