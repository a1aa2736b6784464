import { type Figures, markdown, spread } from '../cells.ts';

export function table({
  facts,
  turns,
}: {
  readonly facts: number;
  readonly turns: readonly Figures[];
}): string {
  const of = (key: string, digits = 0, unit = ''): string =>
    spread(
      turns.map((turn) => turn[key]),
      digits,
      unit,
    );
  const rows = [
    [`together, ${of('rounds', 0, 'rounds')}`, of('known'), of('seconds', 0, 's')],
    ['PEFT, same recipe', of('peftKnown'), of('peftSeconds', 0, 's')],
    ['plain PEFT, without KL regularization', of('plainPeftKnown'), of('plainPeftSeconds', 0, 's')],
  ];
  const over = turns.length > 1 ? `Medians and ranges of ${turns.length} turns` : 'One turn';
  return `${markdown(['Training', `Facts recalled, of ${facts}`, 'Time'], rows)}\n\n${over}. \`ratio\` is **${of('ratio', 2)}**.`;
}
