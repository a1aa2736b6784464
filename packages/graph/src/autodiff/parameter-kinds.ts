import type { Model, Tensor } from '../onnx/model.ts';
import { readersIn } from '../onnx/subgraphs.ts';
import { kindDepth } from './defaults.ts';

/**
 * Numbers that are equal for parameters of one shape which the graph uses in the same way, as far as a few operators
 * behind them tell: the same projection in each layer of a transformer.
 */
export function parameterKinds(
  model: Model,
  inputs: Readonly<Record<string, Tensor>>,
  parameters: readonly string[],
): ReadonlyMap<string, number> {
  const uses = readersIn(model.graph.nodes);
  const numbers = new Map<string, number>();
  const numberOf = (text: string): number => {
    const number = numbers.get(text) ?? numbers.size;
    numbers.set(text, number);
    return number;
  };
  let kinds: ReadonlyMap<string, number> = new Map();
  for (let depth = 0; depth < kindDepth; depth++) {
    const behind = kinds;
    const kindOf = (name: string): number => {
      const words = (uses.get(name) ?? []).map(
        ({ domain, operator, inputs: read, outputs }) =>
          `${domain}:${operator}.${read.indexOf(name)}(${outputs.map((output) => behind.get(output))})`,
      );
      return numberOf([...new Set(words)].toSorted().join(' '));
    };
    kinds = new Map([...uses.keys()].map((name) => [name, kindOf(name)]));
  }
  return new Map(parameters.map((name) => [name, numberOf(`${kinds.get(name)} [${inputs[name]?.shape}]`)]));
}
