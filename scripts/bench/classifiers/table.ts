import { type Figure, fixed, markdown, times } from '../cells.ts';
import type { Outcome } from './peers.ts';

type Report = Readonly<Record<string, { readonly sides: Readonly<Record<string, Outcome | undefined>> }>>;

const percent = (value: Figure): string => fixed(times(value, 100), 1, '%');

export const table = (report: Report): string =>
  markdown(
    [
      'Job',
      'Side',
      'Accuracy',
      'On own classes',
      'Brier score',
      'Log loss',
      'Fine-tuning kept',
      'Processor minutes',
    ],
    Object.entries(report).flatMap(([job, { sides }]) =>
      Object.entries(sides)
        .flatMap(([side, outcome]) => (outcome ? [{ side, ...outcome }] : []))
        .map(({ side, accuracy, ownAccuracy, brier, logLoss, isTuned, minutes }, at) => [
          at === 0 ? `\`${job}\`` : '',
          `\`${side}\``,
          percent(accuracy),
          percent(ownAccuracy),
          fixed(brier, 3),
          fixed(logLoss, 2),
          isTuned === undefined ? undefined : isTuned ? 'yes' : 'no',
          fixed(minutes, 1),
        ]),
    ),
  );
