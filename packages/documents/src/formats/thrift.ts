/** As much of Thrift's compact protocol as the page headers of Parquet use. */

/** Integers and structs by the numbers of their fields. Booleans and strings are skipped. */
export interface ThriftStruct {
  readonly [field: number]: number | ThriftStruct | undefined;
}

const types = { true: 1, false: 2, i16: 4, i32: 5, i64: 6, binary: 8, struct: 12 } as const;

/** Reads the struct that `bytes` begin with. Throws if it is cut off or has fields of other types. */
export function readStruct(bytes: Buffer): { readonly fields: ThriftStruct; readonly end: number } {
  let at = 0;
  const unsigned = (): number => {
    for (let value = 0, scale = 1; ; scale *= 0x80) {
      const byte = bytes.readUInt8(at++);
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
  };
  const signed = (): number => {
    const zigzag = unsigned();
    return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
  };
  const struct = (): ThriftStruct => {
    const fields: Record<number, number | ThriftStruct> = {};
    for (let field = 0; ;) {
      const head = bytes.readUInt8(at++);
      if (head === 0) return fields;
      field = head >> 4 === 0 ? signed() : field + (head >> 4);
      const type = head & 0x0f;
      if (type === types.struct) fields[field] = struct();
      else if (type === types.i16 || type === types.i32 || type === types.i64) fields[field] = signed();
      else if (type === types.binary) {
        const length = unsigned();
        at += length;
      } else if (type !== types.true && type !== types.false)
        throw new Error(`a page header with a field of the unknown type ${type}`);
    }
  };
  const fields = struct();
  return { fields, end: at };
}
