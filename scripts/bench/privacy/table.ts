import { type Figure, type Figures, fixed, markdown } from '../cells.ts';

export function table(report: Figures & { readonly all?: readonly Figures[] }): string {
  const gainOf = (loss: Figure): number => Number(report.lossUntrained) - Number(loss);
  const row = (name: string, loss: Figure, auc?: Figure, audited?: Figure): string[] => [
    name,
    fixed(loss, 3),
    fixed((100 * gainOf(loss)) / gainOf(report.lossPlain), 0, '%'),
    fixed(auc, 2),
    fixed(audited, 2),
  ];
  return markdown(
    ['Guarantee', 'Bits per byte', 'Gain kept', 'Attack AUC', 'Audited ε'],
    [
      row('before fine-tuning', report.lossUntrained),
      row('none', report.lossPlain, report.attackAucPlain, report.auditedEpsilonWithoutNoise),
      ...(report.all ?? []).map((run) =>
        row(`ε = ${run.epsilon}`, run.lossPrivate, run.attackAucPrivate, run.auditedEpsilon),
      ),
    ],
  );
}
