import { type Figures, fixed, markdown } from '../cells.ts';
import type { Side } from './side.ts';

type Job = Figures & { readonly on?: Side };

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
        fixed(job.stepRatio, 2),
        found && `${found.extracted} extracted; ${found.drawn} in ${found.samples} drawn samples`,
      ];
    }),
  );
