import { barChart } from '../bar-chart.ts';
import { type Figure, type Figures, fixed, markdown, outOf, times } from '../cells.ts';
import type { Result } from './sides.ts';

type Job = Figures & { readonly sides: Readonly<Record<string, Result | null>> };
type Report = Readonly<
  Record<'skill' | 'language' | 'private', Job> & Partial<Record<'alike' | 'snips' | 'privateAlike', Job>>
>;

const accuracy = (value: Figure): string => fixed(times(value, 100), 1, '%');
const minutes = (side?: Result | null): string => fixed(times(side?.processorSeconds, 1 / 60));
const bits = (value: Figure): string => fixed(value, 2);

const none = { sides: {} } as Job;

export function table({
  skill,
  language,
  alike = none,
  snips = none,
  private: noisy,
  privateAlike = none,
}: Report): string {
  const row = (label: string, cell: (job: Job, score: typeof bits) => string): string[] => [
    label,
    cell(skill, accuracy),
    cell(language, bits),
    cell(alike, bits),
    cell(snips, accuracy),
    cell(noisy, accuracy),
    cell(privateAlike, accuracy),
  ];
  const all = [skill, language, alike, snips, noisy, privateAlike];
  const optional = (figure: string, cells: string[]): string[][] =>
    all.some((job) => job[figure]) ? [cells] : [];
  const { control } = skill.sides;
  const rows = [
    row('base model', (job, score) => score(job.base)),
    row('alone', (job, score) => (job.alonePeers ? `${score(job.alone)} (best of ${job.alonePeers})` : '–')),
    row('**together**', (job, score) => `**${score(job.together)}**`),
    row('pooled PEFT', (job, score) => score(job.pooled)),
    ...optional(
      'pooledWithReplay',
      row('pooled PEFT with KL regularization', (job, score) => score(job.pooledWithReplay)),
    ),
    ...optional(
      'personalPercent',
      row("the worst peer's gain with its personal model, of that alone", (job) =>
        fixed(job.personalPercent, 0, '%'),
      ),
    ),
    row("share of PEFT's gain", (job) => fixed(job.percentOfPooled, 0, '%')),
    row(
      'processor minutes; of PEFT',
      (job) => `${minutes(job.sides.together)}; ${minutes(job.sides.pooled)}`,
    ),
    row(
      'general score kept; by PEFT',
      (job) => `${fixed(job.keptPercent, 0, '%')}; ${fixed(job.sides.pooled?.keptPercent, 0, '%')}`,
    ),
    row('secrets extracted', (job) => outOf(job.extracted, job.canaries)),
    row('AUC of membership inference', (job) => fixed(job.auc, 2)),
    [
      'control with `--memorize`: secrets; AUC',
      `${outOf(control?.extraction?.extracted, skill.canaries)}; ${fixed(control?.auc, 2)}`,
      '',
      '',
      '',
      '',
      '',
    ],
    [
      'the small language: alone; together',
      '',
      `${bits(language.smallAlone)}; ${bits(language.smallTogether)}`,
      '',
      '',
      '',
      '',
    ],
  ];
  const head = [
    '',
    '`skill`, accuracy',
    '`language`, bits per byte',
    '`alike`, bits per byte',
    '`snips`, exact match',
    '`private`, accuracy',
    '`privateAlike`, F1 of arguments',
  ];
  const isShown = [true, ...all.map(({ sides }) => Object.values(sides).some(Boolean))];
  const shown = (cells: readonly string[]): string[] => cells.filter((_, at) => isShown[at]);
  const filled = rows.map(shown).filter((cells) => cells.slice(1).some(Boolean));
  return `${markdown(shown(head), filled)}\n\n![Scores alone, together and pooled](results.svg)`;
}

export const chart = ({ skill, language }: Report): string =>
  barChart(
    'Scores alone, together and pooled',
    [
      { job: skill, title: 'A skill: accuracy (higher is better)', format: accuracy },
      { job: language, title: 'Three languages: bits per byte (lower is better)', format: bits },
    ].map(({ job, ...panel }) => ({
      ...panel,
      bars: [
        { label: 'best peer alone', value: job.alone, isOurs: false },
        { label: 'together', value: job.together, isOurs: true },
        { label: 'pooled (PEFT)', value: job.pooled, isOurs: false },
      ],
    })),
  );
