import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gradientReport, namesInShort } from '../../src/words/gradient-report.ts';

type Inspection = Parameters<typeof gradientReport>[0];
type Gradient = Inspection['gradients'][number];

const report = (found: Partial<Inspection>): readonly string[] =>
  gradientReport({
    gradients: [],
    unchecked: [],
    together: [],
    memory: { activations: 0, vectors: 0, unknown: 0 },
    stepMs: 1,
    loss: 1,
    ...found,
  });

const gradient = (
  parameter: string,
  verdict: Gradient['verdict'],
  others: Partial<Gradient> = {},
): Gradient => ({
  parameter,
  verdict,
  norm: 1,
  relativeError: 1e-3,
  ...others,
});

test('namesInShort names what differs in its numbers once, and a few of many', () => {
  assert.equal(namesInShort(['table', 'layer.0.bias', 'layer.1.bias']), 'table, layer.*.bias (2)');
  assert.equal(namesInShort([...'abcdefgh']), 'a, b, c, d, e and 3 more');
});

test('gradientReport is one line where all agree', () => {
  assert.deepEqual(report({ gradients: [gradient('a', 'agrees')] }), ['1 agree with finite differences']);
});

test('gradientReport names what had no gradient, and what is too small', () => {
  const gradients = [
    gradient('dead', 'no-gradient', { norm: 0 }),
    gradient('faint', 'no-gradient', { norm: 1e-12 }),
    gradient('a', 'agrees'),
  ];
  assert.deepEqual(report({ gradients }), [
    '1 agree with finite differences, 1 had no gradient on these samples, 1 too small to be checked',
    '  no gradient: dead',
    '  too small: faint',
  ]);
});

test('gradientReport gives the number that makes a gradient wrong or uncertain', () => {
  const gradients = [
    gradient('off', 'wrong', { relativeError: 0.052 }),
    gradient('endless', 'wrong', { relativeError: Number.NaN, norm: Number.POSITIVE_INFINITY }),
    gradient('lost', 'wrong', { relativeError: 1, norm: 0 }),
    gradient('rough', 'uncertain', { unresolved: 0.03 }),
    gradient('late', 'uncertain', { relativeError: 0.4 }),
  ];
  assert.deepEqual(report({ gradients }), [
    '0 agree with finite differences, 2 uncertain, 3 wrong',
    '  off: wrong, differs from finite differences by 5.2 %',
    '  endless: wrong, the gradient or the loss is NaN or infinite',
    '  lost: wrong, the gradient is zero but the loss changes',
    '  rough: uncertain, differs from finite differences by 0.1 %, and non-differentiable points (kinks) may account for 3.0 %',
    '  late: uncertain, differs from finite differences by 40 % in a first check, and time ran out',
  ]);
});

test('gradientReport says what is known of parameters that were not checked by themselves', () => {
  const together = [
    { parameters: ['w.0', 'w.1', 'b.0', 'b.1', 'last'], relativeError: 0.08, verdict: 'uncertain' },
    { parameters: ['w.0', 'w.1'], relativeError: 1e-3, verdict: 'agrees' },
  ] as const;
  assert.deepEqual(
    report({ gradients: [gradient('last', 'agrees')], unchecked: ['w.0', 'w.1', 'b.0', 'b.1'], together }),
    [
      '1 agree with finite differences',
      '  2 others agree when checked in groups (--thorough checks each one)',
      '  2 uncertain, time ran out (checked as a group, they differ by 8.0 %): b.* (2)',
    ],
  );
  assert.deepEqual(report({ unchecked: ['a', 'b'] }), [
    'none was checked individually',
    '  2 not checked, time ran out: a, b',
  ]);
});
