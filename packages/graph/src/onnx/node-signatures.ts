import type { Attribute, Node } from './model.ts';
import type { KnownValue } from './shape-rules/rule.ts';

/** V8 hashes very long strings by their length alone, which would make a map of them quadratic. */
const charactersMax = 1_000;

function textOf({ kind, value }: Attribute): string | undefined {
  if (kind === 'text') return JSON.stringify(value);
  return kind === 'int' || kind === 'float' || kind === 'ints' ? `${kind} ${value}` : undefined;
}

/** Equal for nodes that no shape rule can tell apart, such as those of a model's layers. Some nodes have none. */
export type SignatureOf = (node: Node, inputs: readonly (KnownValue | undefined)[]) => string | undefined;

export function createSignatures(): SignatureOf {
  const ids = new Map<KnownValue | string, number>();
  function numbered(key: KnownValue | string, id: number = ids.size): number {
    if (!ids.has(key)) ids.set(key, id);
    return ids.get(key) as number;
  }
  /** A value with known elements is equal only to itself. */
  function idOf(value: KnownValue): number {
    const known = ids.get(value);
    if (known !== undefined) return known;
    const text = JSON.stringify([value.type, value.shape]);
    return value.elements || text.length > charactersMax ? numbered(value) : numbered(value, numbered(text));
  }
  return ({ domain, operator, outputs, attributes }, inputs) => {
    if (inputs.length === 0) return undefined;
    let signature = `${numbered(domain)} ${numbered(operator)} ${outputs.length}`;
    for (const input of inputs) signature += input ? `,${idOf(input)}` : ',';
    for (const name of Object.keys(attributes)) {
      const text = textOf(attributes[name] as Attribute);
      if (text === undefined) return undefined;
      signature += `;${numbered(name)}=${text}`;
    }
    return signature.length <= charactersMax ? signature : undefined;
  };
}
