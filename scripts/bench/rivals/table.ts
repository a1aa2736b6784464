import { type Figures, fixed, markdown, times } from '../cells.ts';

type Sides = Readonly<Record<string, Figures>>;

export function table({ flower, ours, slow }: Sides & { readonly slow?: Sides }): string {
  const sides = { flower, ours, ...(slow && { 'slow, train': slow.train, 'slow, init': slow.init }) };
  return markdown(
    ['Training', 'Bits per byte', 'Tokens/s', 'Sent by each'],
    Object.entries(sides).map(([name, side]) => [
      `\`${name}\``,
      fixed(side?.bitsPerByte, 3),
      fixed(side?.tokensPerSecond),
      fixed(times(side?.sentBytes, 1e-6), 0, 'MB'),
    ]),
  );
}
