import { type Figures, fixed, markdown, times } from '../cells.ts';

const row = (name: string, job: Figures = {}): string[] => [
  name,
  ...[job.common, job.pooled, job.bestAlone, job.flower, job.private].map((score) => fixed(score, 3)),
  fixed(job.rounds),
  ...[job.bytes, job.flowerBytes].map((bytes) => String(Number(times(bytes, 1e-6).toPrecision(2)) || '–')),
];

export const table = (report: Readonly<Record<string, Figures>>): string =>
  markdown(
    ['Job', 'Common', 'Pooled', 'Best alone', 'Flower', 'At ε = 8', 'Rounds', "A site's MB", "Flower's MB"],
    [row('table, AUC', report.table), row('images, accuracy', report.images)],
  );
