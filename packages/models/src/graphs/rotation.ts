import { int, microsoft } from '@murmuration/graph';
import type { DecoderGraph } from './decoder-graph.ts';
import { cast, split } from './nodes.ts';
import type { Rotary } from './rotary.ts';

/** Radians per position as they are for the texts' length. */
function frequenciesOf(building: DecoderGraph, { frequencies, long, stretch }: Rotary): string {
  const { graph, span, constant } = building;
  const plain = constant(frequencies);
  if (long) {
    const isLong = graph.node('Greater', [span.total, graph.int64(long.beyond)]);
    return graph.node('Where', [isLong, constant(long.frequencies), plain]);
  }
  if (!stretch) return plain;
  // theta·r^(n/(n−2)) takes the place of theta, with n channels, where r is above 1.
  const { beyond, factor } = stretch;
  const count = cast(graph, span.total);
  const grown = graph.node('Mul', [count, constant(factor / beyond)]);
  const ratio = graph.node('Max', [graph.node('Sub', [grown, constant(factor - 1)]), constant(1)]);
  const last = frequencies.length - 1;
  const exponents = frequencies.map((_, pair) => (last === 0 ? 0 : -pair / last));
  return graph.node('Mul', [plain, graph.node('Pow', [ratio, constant(exponents)])]);
}

/** Cosines and sines [places, pairs]. */
function tablesOf(building: DecoderGraph, rotary: Rotary): readonly [string, string] {
  const { graph, span, once, constant } = building;
  const key = JSON.stringify(rotary);
  const angles = (): string => {
    const positions = cast(graph, span.places());
    const column = graph.node('Unsqueeze', [positions, graph.int64s([1])]);
    return graph.node('Mul', [column, frequenciesOf(building, rotary)], {}, 'angles');
  };
  const table = (operator: 'Cos' | 'Sin'): string =>
    once(`${operator} ${key}`, () => {
      const wave = graph.node(operator, [once(`angles ${key}`, angles)]);
      return rotary.magnitude === 1 ? wave : graph.node('Mul', [wave, constant(rotary.magnitude)]);
    });
  return [table('Cos'), table('Sin')];
}

/**
 * Turns queries or keys [batch, heads, context, width of a head] by their positions. If all channels turn, they may also
 * be [batch, context, heads·width].
 */
export function rotated(building: DecoderGraph, x: string, rotary: Rotary): string {
  const { graph, decoder, span } = building;
  const turn = (part: string): string =>
    graph.node(
      'RotaryEmbedding',
      [part, span.placed, ...tablesOf(building, rotary)],
      {},
      'rotated',
      microsoft,
    );
  const turning = 2 * rotary.frequencies.length;
  const fixed = decoder.headWidth - turning;
  if (fixed === 0) return turn(x);
  const [first = '', rest = ''] = split(graph, x, [turning, fixed], ['turning', 'fixed']);
  return graph.node('Concat', [turn(first), rest], { axis: int(-1) });
}
