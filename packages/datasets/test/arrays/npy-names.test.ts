import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseNpyNames } from '../../src/arrays/npy-names.ts';

/** A file of version 1.0 with these values. */
function fileOf(type: string, shape: string, values: Uint8Array): Buffer {
  const dictionary = `{'descr': '${type}', 'fortran_order': False, 'shape': (${shape}), }\n`;
  const head = Buffer.from(`\x93NUMPY\x01\0\0\0${dictionary}`, 'latin1');
  head.writeUInt16LE(dictionary.length, 8);
  return Buffer.concat([head, values]);
}

function namesIn(file: Buffer): unknown[] {
  const { rows, dataAt, bytes, read } = parseNpyNames(file);
  const view = new DataView(file.buffer, file.byteOffset + dataAt);
  return Array.from({ length: rows }, (_, row) => read(view, row * bytes));
}

test('parseNpyNames reads numbers and texts of any width', () => {
  const bytes = (values: ArrayBufferView): Uint8Array =>
    new Uint8Array(values.buffer, values.byteOffset, values.byteLength);
  const letters = (text: string): Uint8Array =>
    bytes(Uint32Array.from(text, (letter) => letter.codePointAt(0) ?? 0));
  for (const [type, values, expected] of [
    ['|i1', Int8Array.of(-3, 7), [-3, 7]],
    ['<u2', Uint16Array.of(300, 7), [300, 7]],
    ['<i4', Int32Array.of(-70_000, 7), [-70_000, 7]],
    ['<i8', BigInt64Array.of(-(2n ** 60n), 7n), [-(2n ** 60n), 7n]],
    ['<f8', Float64Array.of(0.5, 7), [0.5, 7]],
    ['<U3', letters('Zoë鷹\0\0'), ['Zoë', '鷹']],
    ['|S4', Buffer.from('Zo\u00ebab\0\0', 'utf8'), ['Zoë', 'ab']],
  ] as const)
    for (const shape of ['2,', '2, 1'])
      assert.deepEqual(namesIn(fileOf(type, shape, bytes(values))), expected);
});

test('parseNpyNames refuses objects, and more than one value for a row', () => {
  const nothing = new Uint8Array();
  assert.throws(() => parseNpyNames(fileOf('|O', '2,', nothing)), /convert with \.astype\(str\)/);
  assert.throws(() => parseNpyNames(fileOf('<i4', '2, 3', nothing)), /one value for each row, got \[2,3\]/);
  assert.throws(() => parseNpyNames(nothing), { code: 'bad-array' });
});
