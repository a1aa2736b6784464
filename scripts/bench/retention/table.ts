import { type Figures, fixed, markdown, spread, times } from '../cells.ts';
import type { Evenings } from './evenings.ts';
import type { Side } from './side.ts';

type Job = Figures & { readonly on?: Side; readonly off?: Side };

/** One for each visitor but the first. Sides that ran on different processors have no `stepRatio`. */
const stepRatios = ({ stepRatio, on, off }: Job): number[] =>
  stepRatio && on && off
    ? on.visits
        .map(({ secondsPerRound }, at) => secondsPerRound / Number(off.visits[at]?.secondsPerRound))
        .slice(1)
    : [];

const visitsTable = (jobs: Readonly<Record<string, Job>>): string =>
  markdown(
    ['Job', 'Retained', 'Without', 'Newcomers', 'Step', 'Canaries'],
    Object.entries(jobs).map(([name, job]) => {
      const found = job.on?.canaries;
      return [
        `\`${name}\``,
        ...[job.retainedPercent, job.withoutPercent, job.newcomerPercent].map((value) =>
          fixed(value, 0, '%'),
        ),
        spread(stepRatios(job), 2),
        found && `${found.extracted} extracted; ${found.drawn} in ${found.samples} drawn samples`,
      ];
    }),
  );

const eveningsTable = ({ together, inTurns, percentOfTogether, idlePercent }: Evenings): string =>
  markdown(
    ['`evenings`', 'Accuracy', 'Of together', 'Processor minutes', 'Idle, in the worst turn'],
    [
      { name: 'always online', side: together, share: 100, idle: undefined },
      { name: 'in turns', side: inTurns, share: percentOfTogether, idle: idlePercent },
    ].map(({ name, side, share, idle }) => [
      name,
      fixed(times(side.score, 100), 1, '%'),
      fixed(share, 0, '%'),
      fixed(side.processorSeconds / 60),
      fixed(idle, 0, '%'),
    ]),
  );

export function table({ stepRatio: _, evenings, ...jobs }: Readonly<Record<string, Job>>): string {
  const ofEvenings = evenings ? [eveningsTable(evenings as unknown as Evenings)] : [];
  return [visitsTable(jobs), ...ofEvenings].join('\n\n');
}
