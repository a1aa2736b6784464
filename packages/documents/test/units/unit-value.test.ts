import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { readUnit, unitValueOf } from '../../src/units/unit-value.ts';

function identifier(unit: unknown): unknown {
  assert.equal(typeof unit, 'string');
  return unit;
}

test('readUnit takes for one what people mean as one', () => {
  for (const same of [
    [7, 7n, '7', ' 7 ', '007', '7.0', '7.', '+7', '７', '\ufeff7'],
    [1200, '1.200E+03', '1,2000E+03', '1200', '1,200', '1.200', '1 200,00', '1,200.00', '1.200,0'],
    [1001, '1001,0', "'1001", '="1001"', "'1001.0", '1001.000', '1.001000000000000000e+03'],
    [9_434_761_001, '943 476 1001', '943-476-1001', '943.476.1001', '(943) 476–1001', '9.434761001E+09'],
    ['P-1001', 'p 1001', 'P_1001', 'P1001', '="P/1001"'],
    [12.5, '12.5', '12.50', '0012.5'],
    [-3, '-3', '-3.0'],
    ['Ann Miller', 'ann  miller', ' ANN\u00a0MILLER ', 'Ann\u200b Miller'],
    ['José', 'Jose\u0301'],
  ])
    assert.equal(new Set(same.map(readUnit).map(identifier)).size, 1, `${same}`);
});

test('readUnit gives a long number one unit as text, as an integer and as a float64', async () => {
  await fc.assert(
    fc.property(fc.bigInt({ min: 1n, max: 2n ** 64n }), (id) => {
      const double = Number(id);
      const grouped = id.toLocaleString('en').replaceAll(',', ' ');
      const forms = [
        id,
        `${id}`,
        grouped,
        double,
        `${double}`,
        `${BigInt(double)}.0`,
        double.toExponential(18),
      ];
      assert.equal(new Set(forms.map(readUnit).map(identifier)).size, 1, `${forms}`);
    }),
  );
  assert.equal(readUnit('248223065695093496'), readUnit('248223065695093000'), 'as a spreadsheet cuts it');
});

test('readUnit reports numbers that have lost digits or are ambiguous', () => {
  for (const value of [
    '9.43E+09',
    '9,43E+09',
    '1.20E+03',
    '2.48223E+17',
    '1e+999',
    1.234e25,
    '1.000',
    '12,000',
  ])
    assert.deepEqual(readUnit(value), { problem: 'lost' }, `${value}`);
});

test('readUnit keeps apart what is not', () => {
  const values = [
    0,
    10,
    100,
    '1.01',
    '123456789012345',
    '123456789012346',
    'p900000000000000001',
    'p900000000000000002',
    '1.2.840.113619.2.55.3.604688119.1',
    '1.2.840.113619.2.55.3.604688119.2',
    'p-7',
    'p-70',
    '1e10',
    '2024-01-02',
    true,
    'ab',
    '#1',
    '1e05',
  ];
  assert.equal(new Set(values.map(readUnit).map(identifier)).size, values.length);
});

test('readUnit gives nothing where a field says nothing', () => {
  for (const value of [
    '',
    ' \t',
    'NA',
    '-',
    '=""',
    'n/a',
    'NaN',
    '#N/A',
    '#REF!',
    Number.NaN,
    null,
    undefined,
    {},
    ['a'],
  ])
    assert.deepEqual(readUnit(value), { problem: 'empty' });
});

test('leading zeros behind a prefix are ignored, and zeros within a number are not', () => {
  assert.deepEqual(['MRN-000001', 'mrn 1', 'MRN00000001', 'MRN-100', 'MRN-0101'].map(readUnit), [
    'mrn1',
    'mrn1',
    'mrn1',
    'mrn100',
    'mrn101',
  ]);
});

test('unitValueOf returns undefined where a field names no unit, as in 0.5.0', () => {
  assert.deepEqual(['007', '', 'N/A', null, '9.43E+09'].map(unitValueOf), [
    '7',
    undefined,
    undefined,
    undefined,
    undefined,
  ]);
});
