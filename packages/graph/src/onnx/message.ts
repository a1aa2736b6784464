import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { graphDepthMax, listedMax, messagesMax, nameCharactersMax } from './defaults.ts';
import { OnnxError } from './errors.ts';
import { type Field, type ScalarType, schema } from './schema.ts';

/** One decoded protobuf message: field name → value (int64 as bigint), or array of values when repeated. */
export type Message = Record<string, unknown>;

/** What is left of the bounds on one model's messages, values in lists and nested graphs. */
interface Allowance {
  messages: number;
  graphs: number;
  listed: number;
}

const malformed = (message: string): never => {
  throw new OnnxError(`ONNX model: ${message}`, { code: 'malformed' });
};

/** How a scalar lies on the wire. */
const wireTypes: Readonly<Record<ScalarType, WireType>> = {
  int64: WireType.Varint,
  uint64: WireType.Varint,
  int32: WireType.Varint,
  float: WireType.Bit32,
  double: WireType.Bit64,
  string: WireType.LengthDelimited,
  name: WireType.LengthDelimited,
  bytes: WireType.LengthDelimited,
};

function readScalar(reader: BinaryReader, type: ScalarType): unknown {
  if (type === 'int64' || type === 'uint64') return BigInt(reader[type]());
  if (type !== 'name') return reader[type]();
  const name = reader.string();
  if (name.length > nameCharactersMax)
    malformed(`expected names of at most ${nameCharactersMax} characters, got ${name.length}`);
  return name;
}

/** The values of one occurrence of a repeated field: one, or a packed list of numbers. */
function readRepeated(
  reader: BinaryReader,
  type: ScalarType,
  wireType: WireType,
  allowance: Allowance,
): unknown[] {
  const readNext = (from: BinaryReader): unknown => {
    allowance.listed--;
    if (allowance.listed < 0) malformed(`expected at most ${listedMax} values in lists outside raw data`);
    return readScalar(from, type);
  };
  if (wireType === wireTypes[type]) return [readNext(reader)];
  const values: unknown[] = [];
  const inner = new BinaryReader(reader.bytes());
  while (inner.pos < inner.len) values.push(readNext(inner));
  return values;
}

function append(message: Message, name: string, values: readonly unknown[]): void {
  const list = (message[name] ?? []) as unknown[];
  for (const value of values) list.push(value);
  message[name] = list;
}

function readField(
  reader: BinaryReader,
  field: Field,
  wireType: WireType,
  into: Message,
  allowance: Allowance,
): void {
  const { name, type, repeated } = field;
  if (type === 'refused')
    throw new OnnxError(`ONNX model: the field ${name} is not supported`, {
      code: 'unsupported',
      field: name,
    });
  if (typeof type === 'object') {
    if (wireType !== WireType.LengthDelimited)
      malformed(`field ${name}: expected a message, got wire type ${wireType}`);
    const nesting = type.message === 'Graph' ? 1 : 0;
    allowance.graphs -= nesting;
    if (allowance.graphs < 0) malformed(`expected at most ${graphDepthMax} levels of nested graphs`);
    const value = decode(reader.bytes(), type.message, allowance);
    allowance.graphs += nesting;
    if (repeated) append(into, name, [value]);
    else into[name] = value;
    return;
  }
  const isPacked = repeated && wireType === WireType.LengthDelimited;
  if (wireType !== wireTypes[type] && !isPacked)
    malformed(`field ${name}: expected wire type ${wireTypes[type]}, got ${wireType}`);
  if (repeated) append(into, name, readRepeated(reader, type, wireType, allowance));
  else into[name] = readScalar(reader, type);
}

function decode(bytes: Uint8Array, type: string, allowance: Allowance): Message {
  allowance.messages--;
  if (allowance.messages < 0) malformed(`expected at most ${messagesMax} messages`);
  const fields = schema[type] ?? {};
  const reader = new BinaryReader(bytes);
  const message: Message = {};
  while (reader.pos < reader.len) {
    const [number, wireType] = reader.tag();
    const field = fields[number];
    if (field) readField(reader, field, wireType, message, allowance);
    else if (wireType === WireType.StartGroup || wireType === WireType.EndGroup)
      throw new Error('unexpected group');
    else reader.skip(wireType, number);
  }
  return message;
}

/**
 * Decodes a `Model` message. Byte fields are views into `bytes`; everything else is bounded by `messagesMax` and
 * `listedMax`. Throws `OnnxError`.
 */
export function decodeModel(
  bytes: Uint8Array,
  allowance: Allowance = { messages: messagesMax, graphs: graphDepthMax, listed: listedMax },
): Message {
  try {
    return decode(bytes, 'Model', allowance);
  } catch (cause) {
    if (cause instanceof OnnxError) throw cause;
    throw new OnnxError(
      `Not an ONNX model: the ${bytes.length} bytes are not valid protobuf (${(cause as Error).message}).`,
      { code: 'malformed', length: bytes.length },
      { cause },
    );
  }
}

const numberedFields: ReadonlyMap<string, readonly (readonly [number, Field])[]> = new Map(
  Object.entries(schema).map(([type, fields]) => [
    type,
    Object.entries(fields).map(([key, field]) => [Number(key), field] as const),
  ]),
);

/** The fields on the way to the weights. These are copied once, into the result, and never pass through a writer. */
const bulkFields: ReadonlySet<string> = new Set(['graph', 'initializer', 'rawData']);

const lengthOf = (pieces: readonly Uint8Array[]): number =>
  pieces.reduce((sum, { length }) => sum + length, 0);

/** With `pieces`, each bulk field goes there, after what the writer holds. */
function encodeInto(writer: BinaryWriter, type: string, message: Message, pieces?: Uint8Array[]): void {
  for (const [number, field] of numberedFields.get(type) ?? []) {
    const value = message[field.name];
    if (value === undefined || field.type === 'refused') continue;
    const values = field.repeated ? (value as readonly unknown[]) : [value];
    for (const item of values) {
      if (pieces && bulkFields.has(field.name)) {
        const inner =
          typeof field.type === 'object'
            ? piecesOf(field.type.message, item as Message)
            : [item as Uint8Array];
        pieces.push(writer.tag(number, WireType.LengthDelimited).uint32(lengthOf(inner)).finish());
        for (const piece of inner) pieces.push(piece);
      } else if (typeof field.type === 'object') {
        writer.tag(number, WireType.LengthDelimited).fork();
        encodeInto(writer, field.type.message, item as Message);
        writer.join();
      } else {
        writer.tag(number, wireTypes[field.type]);
        writer[field.type === 'name' ? 'string' : field.type](item as never);
      }
    }
  }
}

function piecesOf(type: string, message: Message): readonly Uint8Array[] {
  const writer = new BinaryWriter();
  const pieces: Uint8Array[] = [];
  encodeInto(writer, type, message, pieces);
  return [...pieces, writer.finish()];
}

/** Encodes a `Model` message; fields in the order of their numbers, so equal models give equal bytes. */
export function encodeModel(message: Message): Uint8Array {
  const pieces = piecesOf('Model', message);
  const bytes = new Uint8Array(lengthOf(pieces));
  let offset = 0;
  for (const piece of pieces) {
    bytes.set(piece, offset);
    offset += piece.length;
  }
  return bytes;
}
