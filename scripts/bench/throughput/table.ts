import { byKey, type Figures, fixed, markdown } from '../cells.ts';

type Part = 'plain' | 'private';
type Report = Figures & Partial<Record<Part, readonly Readonly<Record<string, Figures>>[]>>;

export function table(report: Report): string {
  const row = (name: string, part: Part, key: string, digits: number): string[] => [
    `\`${part}\`: ${name}`,
    ...['ours', 'theirs'].map((side) => fixed(report[part]?.[0]?.[side]?.[key], digits)),
  ];
  const ratios = byKey(report, [
    ['plainRatio', 'Processor time, against 0.7.0', 2],
    ['privateRatio', 'The same', 2],
    ['batchedRatio', 'The same', 2],
    ['privateWallRatio', 'Wall time, against 0.7.0', 2],
    ['firstRoundRatio', 'The same', 2],
    ['peakPercent', "Share of the processor's peak"],
  ]);
  const sides = markdown(
    ['', 'This version', '0.7.0'],
    [
      row('processor seconds per example', 'plain', 'processorSeconds', 2),
      row('held-out loss', 'plain', 'heldOutLoss', 3),
      row('general score kept, %', 'plain', 'keptPercent', 1),
      row("a peer's upload, MB", 'plain', 'uploadMB', 0),
      row("a peer's peak memory, GB", 'plain', 'peakGB', 1),
      row('processor seconds per example', 'private', 'processorSeconds', 1),
      row("a peer's peak memory, GB", 'private', 'peakGB', 1),
    ],
  );
  return `${ratios}\n\n${sides}`;
}
