import { int } from '@murmuration/onnx';
import type { DecoderGraph } from './decoder-graph.ts';

/** The perceptron of one layer: down(activation(up(x))), or down(activation(gate(x))·up(x)). */
export function perceptron(building: DecoderGraph, x: string, layer: string): string {
  const { graph, decoder, linear } = building;
  const { width, innerWidth, architecture } = decoder;
  const activated = (value: string): string => decoder.activation(building, value, layer);
  const { gate, joinedGate, up, down } = architecture.weights.perceptron;
  const inner = (): string => {
    if (joinedGate) {
      const both = linear(x, `${layer}${up}`, [width, 2 * innerWidth]);
      const sizes = graph.int64s([innerWidth, innerWidth]);
      const [first = '', second = ''] = graph.nodes('Split', [both, sizes], ['gate', 'up'], {
        axis: int(-1),
      });
      return graph.node('Mul', [activated(first), second]);
    }
    const risen = linear(x, `${layer}${up}`, [width, innerWidth]);
    if (gate === undefined) return activated(risen);
    return graph.node('Mul', [activated(linear(x, `${layer}${gate}`, [width, innerWidth])), risen]);
  };
  return linear(inner(), `${layer}${down}`, [innerWidth, width]);
}
