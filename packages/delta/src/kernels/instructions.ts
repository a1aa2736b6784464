/**
 * The WebAssembly instructions of this folder's kernels, by their names in the specification, and functions with named
 * variables. A number as an operand is an i32 constant. Pointers are byte offsets.
 */
import { type Code, get, leb, simd, type ValueType, type WasmFunction } from '@murmuration/base/wasm-code';

type Operand = Code | number;

const signedLeb = (value: number): Code =>
  value >= -64 && value < 64 ? [value & 0x7f] : [(value & 0x7f) | 0x80, ...signedLeb(value >> 7)];
const codeOf = (operand: Operand): Code =>
  typeof operand === 'number' ? [0x41, ...signedLeb(operand)] : operand;

const instruction =
  (...opcode: Code) =>
  (...operands: readonly Operand[]): Code => [...operands.flatMap(codeOf), ...opcode];
const vector = (opcode: number) => instruction(...simd(opcode));
const loading =
  (...opcode: Code) =>
  (pointer: Operand, offset = 0): Code => [...codeOf(pointer), ...opcode, 0, ...leb(offset)];
const storing =
  (...opcode: Code) =>
  (pointer: Operand, value: Operand, offset = 0): Code => [
    ...codeOf(pointer),
    ...codeOf(value),
    ...opcode,
    0,
    ...leb(offset),
  ];

export const i32 = {
  load: loading(0x28),
  store: storing(0x36),
  store8: storing(0x3a),
  eq: instruction(0x46),
  ltS: instruction(0x48),
  ltU: instruction(0x49),
  clz: instruction(0x67),
  add: instruction(0x6a),
  sub: instruction(0x6b),
  and: instruction(0x71),
  or: instruction(0x72),
  xor: instruction(0x73),
  shl: instruction(0x74),
  shrU: instruction(0x76),
  wrap: instruction(0xa7),
};

export const i64 = {
  const: (value: number): Code => [0x42, ...signedLeb(value)],
  load: loading(0x29),
  load32U: loading(0x35),
  ne: instruction(0x52),
  ctz: instruction(0x7a),
  popcnt: instruction(0x7b),
  sub: instruction(0x7d),
  mul: instruction(0x7e),
  and: instruction(0x83),
  or: instruction(0x84),
  shl: instruction(0x86),
  shrU: instruction(0x88),
  extendU: instruction(0xad),
};

export const f32 = { load: loading(0x2a), store: storing(0x38), demote: instruction(0xb6) };

export const f64 = {
  load: loading(0x2b),
  store: storing(0x39),
  add: instruction(0xa0),
  mul: instruction(0xa2),
  div: instruction(0xa3),
  promote: instruction(0xbb),
};

export const v128 = {
  const: (...lanes: readonly [number, number, number, number]): Code => [
    ...simd(0x0c),
    ...new Uint8Array(Int32Array.from(lanes).buffer),
  ],
  load: loading(...simd(0x00)),
  store: storing(...simd(0x0b)),
  and: vector(0x4e),
  or: vector(0x50),
};

export const i8x16 = { swizzle: vector(0x0e), bitmask: vector(0x64), narrowS: vector(0x65) };
export const i16x8 = { narrowS: vector(0x85) };

export const i32x4 = {
  splat: vector(0x11),
  extractLane: (value: Code, lane: number): Code => [...value, ...simd(0x1b), lane],
  gtS: vector(0x3b),
  add: vector(0xae),
  mul: vector(0xb5),
  maxS: vector(0xb8),
};

export const f64x2 = {
  splat: vector(0x14),
  extractLane: (value: Code, lane: number): Code => [...value, ...simd(0x21), lane],
  pmax: vector(0xf7),
};

/** Assigns to a variable of `defineFunction`. */
export const set = (variable: Code, value: Operand): Code => [...codeOf(value), 0x21, ...variable.slice(1)];
/** Adds to an i32 variable. */
export const advance = (variable: Code, by: Operand): Code => set(variable, i32.add(variable, by));
/** The pointer to element `index` of an array whose elements have 2^`log` bytes. */
export const element = (array: Operand, index: Code, log: number): Code =>
  i32.add(array, i32.shl(index, log));

export const ifElse = (condition: Code, then: readonly Code[], otherwise: readonly Code[] = []): Code => [
  ...condition,
  0x04,
  0x40,
  ...then.flat(),
  0x05,
  ...otherwise.flat(),
  0x0b,
];
export const doWhile = (body: readonly Code[], condition: Code): Code => [
  0x03,
  0x40,
  ...body.flat(),
  ...condition,
  0x0d,
  0,
  0x0b,
];
export const whileDo = (condition: Code, body: readonly Code[]): Code =>
  ifElse(condition, [doWhile(body, condition)]);
export const returning = instruction(0x0f);

/** A function whose body reads its parameters and locals by name. Locals start at zero. */
export function defineFunction<Parameter extends string, Local extends string>(
  name: string,
  signature: {
    readonly parameters: Readonly<Record<Parameter, ValueType>>;
    readonly locals: Readonly<Record<Local, ValueType>>;
    readonly result?: ValueType;
  },
  body: (variables: Readonly<Record<Parameter | Local, Code>>) => readonly Code[],
): WasmFunction {
  const { parameters, locals, result } = signature;
  const names = [...Object.keys(parameters), ...Object.keys(locals)];
  const variables = Object.fromEntries(names.map((each, index) => [each, get(index)]));
  return {
    name,
    parameters: Object.values(parameters),
    locals: Object.values(locals),
    results: result ? [result] : [],
    body: body(variables as Record<Parameter | Local, Code>).flat(),
  };
}
