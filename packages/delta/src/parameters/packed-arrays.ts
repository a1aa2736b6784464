/** Plain data with typed arrays in it, as facts that dag-cbor can carry and arrays of 32-bit words, and back. */

const kinds = { Uint8Array, Uint32Array, Float32Array, Float64Array } as const;
type Kind = keyof typeof kinds;
type TypedArray = InstanceType<(typeof kinds)[Kind]>;

interface ArrayReference {
  readonly array: number;
  readonly kind: Kind;
  readonly length: number;
}

export interface Packed {
  readonly facts: unknown;
  readonly count: number;
}

function mapFields(value: unknown, change: (field: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => change(item));
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(fields.map(([key, field]) => [key, change(field)]));
}

const sameBytes = (bytes: Uint8Array, other: TypedArray): boolean =>
  other instanceof Uint8Array &&
  bytes.length === other.length &&
  (bytes === other || bytes.every((byte, at) => byte === other[at]));

function wordsOf({ buffer, byteOffset, byteLength }: TypedArray): Uint32Array {
  if (byteOffset % 4 === 0 && byteLength % 4 === 0)
    return new Uint32Array(buffer, byteOffset, byteLength / 4);
  const words = new Uint32Array(Math.ceil(byteLength / 4));
  new Uint8Array(words.buffer).set(new Uint8Array(buffer, byteOffset, byteLength));
  return words;
}

/** Equal byte arrays are kept once. `value` must not contain `null`, which stands for `undefined`. */
export function pack(value: unknown): { readonly packed: Packed; readonly arrays: readonly Uint32Array[] } {
  const arrays: TypedArray[] = [];
  function visit(field: unknown): unknown {
    const kind = (Object.keys(kinds) as Kind[]).find((name) => field instanceof kinds[name]);
    if (!kind) return mapFields(field ?? null, visit);
    const array = field as TypedArray;
    const known = array instanceof Uint8Array ? arrays.findIndex((other) => sameBytes(array, other)) : -1;
    const index = known < 0 ? arrays.push(array) - 1 : known;
    return { array: index, kind, length: array.length } satisfies ArrayReference;
  }
  const facts = visit(value);
  return { packed: { facts, count: arrays.length }, arrays: arrays.map(wordsOf) };
}

/** `take` yields the arrays' bytes in order. */
export function unpack({ facts, count }: Packed, take: () => ArrayBuffer): unknown {
  const buffers = Array.from({ length: count }, take);
  const arrays = new Map<number, TypedArray>();
  function visit(field: unknown): unknown {
    if (typeof field !== 'object' || field === null || !('array' in field))
      return mapFields(field ?? undefined, visit);
    const { array, kind, length } = field as ArrayReference;
    if (!arrays.has(array)) arrays.set(array, new kinds[kind](buffers[array] as ArrayBuffer, 0, length));
    return arrays.get(array);
  }
  return visit(facts);
}
