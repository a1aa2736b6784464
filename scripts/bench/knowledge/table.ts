import { type Figures, fixed, markdown, times } from '../cells.ts';

type Job = Figures & { readonly details: { readonly after?: Figures } };

export const table = ({ model: _, ...jobs }: Readonly<Record<string, Job>>): string =>
  markdown(
    [
      'Job',
      'Questions',
      'Before',
      'After',
      'Open book',
      'BM25',
      'PEFT (untuned)',
      'Kept',
      'Kept by PEFT',
      'Lost',
      'Processor time',
    ],
    Object.entries(jobs).map(([name, job]) => [
      `\`${name}\``,
      job.questions,
      ...[job.before, job.after, job.openBook, job.bm25, job.peft].map((share) =>
        fixed(times(share, job.questions)),
      ),
      fixed(job.keptPercent, 1, '%'),
      fixed(job.peftKeptPercent, 1, '%'),
      job.details.after?.lost,
      fixed(job.processorSeconds, 0, 's'),
    ]),
  );
