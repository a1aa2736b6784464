/** TFRecord: each record is its length, a checksum of that, its bytes, and a checksum of those. */

const headBytes = 12;
const checksumBytes = 4;

/** Of CRC-32C (Castagnoli); `node:zlib` has only the other polynomial. */
const table = Uint32Array.from({ length: 256 }, (_, byte) => {
  let rest = byte;
  for (let bit = 0; bit < 8; bit++) rest = (rest >>> 1) ^ (rest & 1 ? 0x82f6_3b78 : 0);
  return rest;
});

/** Rotated and offset, as `masked_crc32c` of TensorBoard's `record_writer.py`. */
function checksum(bytes: Uint8Array): number {
  const crc = ~bytes.reduce((rest, byte) => (table[(rest ^ byte) & 255] as number) ^ (rest >>> 8), -1);
  return (((crc >>> 15) | (crc << 17)) + 0xa282_ead8) >>> 0;
}

export function recordOf(data: Uint8Array): Buffer {
  const record = Buffer.alloc(headBytes + data.length + checksumBytes);
  record.writeBigUInt64LE(BigInt(data.length));
  record.writeUInt32LE(checksum(record.subarray(0, 8)), 8);
  record.set(data, headBytes);
  record.writeUInt32LE(checksum(data), headBytes + data.length);
  return record;
}

/** The data of a file's records, up to the first one that a crash has cut off. TensorBoard reads no further either. */
export function* readRecords(file: Buffer): Generator<Uint8Array> {
  for (let at = 0; at + headBytes <= file.length;) {
    const end = at + headBytes + Number(file.readBigUInt64LE(at));
    if (end + checksumBytes > file.length) return;
    const data = file.subarray(at + headBytes, end);
    if (checksum(data) !== file.readUInt32LE(end)) return;
    yield data;
    at = end + checksumBytes;
  }
}
