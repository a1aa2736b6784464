import type { Model, Node, Tensor } from '../onnx/model.ts';
import { usedValues } from '../onnx/subgraphs.ts';
import { kindDepth } from './defaults.ts';

/** Where a value is used: by which operator, and as which of its inputs; -1 inside a graph that the operator has. */
interface Use {
  readonly node: Node;
  readonly position: number;
}

function usesOf({ graph }: Model): ReadonlyMap<string, readonly Use[]> {
  const uses = new Map<string, Use[]>();
  for (const node of graph.nodes)
    for (const name of usedValues(node)) {
      const known = uses.get(name) ?? [];
      known.push({ node, position: node.inputs.indexOf(name) });
      uses.set(name, known);
    }
  return uses;
}

/**
 * Numbers that are equal for parameters of one shape which the graph uses in the same way, as far as a few operators
 * behind them tell: the same projection in each layer of a transformer.
 */
export function parameterKinds(
  model: Model,
  inputs: Readonly<Record<string, Tensor>>,
  parameters: readonly string[],
): ReadonlyMap<string, number> {
  const uses = usesOf(model);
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
        ({ node, position }) =>
          `${node.domain}:${node.operator}.${position}(${node.outputs.map((output) => behind.get(output))})`,
      );
      return numberOf([...new Set(words)].toSorted().join(' '));
    };
    kinds = new Map([...uses.keys()].map((name) => [name, kindOf(name)]));
  }
  return new Map(parameters.map((name) => [name, numberOf(`${kinds.get(name)} [${inputs[name]?.shape}]`)]));
}
