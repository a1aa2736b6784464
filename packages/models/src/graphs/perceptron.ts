import { partPrefix } from '../part-names.ts';
import type { DecoderGraph } from './decoder-graph.ts';
import { split } from './nodes.ts';

/** The perceptron of one layer: down(activation(up(x))), or down(activation(gate(x))·up(x)). A part adds its own. */
export function perceptron(building: DecoderGraph, x: string, layer: string): string {
  const { graph, decoder, weights, linear } = building;
  const { width, architecture } = decoder;
  const activated = (value: string): string => decoder.activation(building, value, layer);
  const { gate, joinedGate, up, down } = architecture.weights.perceptron;
  const inner = (prefix: string, neurons: number): string => {
    if (joinedGate) {
      const both = linear(x, `${prefix}${up}`, [width, 2 * neurons]);
      const [first = '', second = ''] = split(graph, both, [neurons, neurons], ['gate', 'up']);
      return graph.node('Mul', [activated(first), second]);
    }
    if (gate === undefined) return activated(linear(x, `${prefix}${up}`, [width, neurons]));
    const [risen = '', gates = ''] = building.linears(
      x,
      width,
      [up, gate].map((name) => [`${prefix}${name}`, neurons]),
    );
    return graph.node('Mul', [activated(gates), risen]);
  };
  const branch = (prefix: string, neurons: number): string =>
    linear(inner(prefix, neurons), `${prefix}${down}`, [neurons, width]);
  const trunk = branch(layer, decoder.innerWidth);
  const partDown = `${partPrefix}${layer}${down}.weight`;
  if (!weights.has(partDown)) return trunk;
  const neurons = weights.shapeOf(partDown)[architecture.weights.inputsFirst ? 0 : 1] ?? 0;
  return graph.node('Add', [trunk, branch(partPrefix + layer, neurons)]);
}
