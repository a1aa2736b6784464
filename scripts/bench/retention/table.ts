import { type Figures, fixed, markdown, spread } from '../cells.ts';
import type { Side } from './side.ts';

type Job = Figures & { readonly on?: Side; readonly off?: Side };

/** One for each visitor but the first. Sides that ran on different processors have no `stepRatio`. */
const stepRatios = ({ stepRatio, on, off }: Job): number[] =>
  stepRatio && on && off
    ? on.visits
        .map(({ secondsPerRound }, at) => secondsPerRound / Number(off.visits[at]?.secondsPerRound))
        .slice(1)
    : [];

export const table = ({ stepRatio: _, ...jobs }: Readonly<Record<string, Job>>): string =>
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
