import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import { fc } from '../../../../test/properties.ts';
import { DataError } from '../../src/errors.ts';
import { evaluationWindows } from '../../src/sampling/evaluation.ts';
import { documentOf, textOf } from '../texts.ts';
import { createTokenStream, streamOfTokens } from './shard.ts';

test('evaluationWindows predicts every token but the first once, in order, and counts every byte', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 60 }),
      fc.integer({ min: 1, max: 500 }),
      fc.integer({ min: 1, max: 9 }),
      (lines, context, batch) => {
        const stream = createTokenStream([documentOf('a', textOf('a', lines)), documentOf('b', 'b')]);
        const tokens: number[] = [];
        const targets: number[] = [];
        let bytes = 0;
        for (const window of evaluationWindows(stream, { context, batch })) {
          assert.equal(window.tokens.length, window.rows * window.columns);
          assert.equal(window.targets.length, window.rows * window.columns);
          assert.ok(window.rows <= batch && window.columns <= context);
          assert.ok(window.columns === context || window.rows === 1);
          tokens.push(...Array.from(window.tokens, Number));
          targets.push(...Array.from(window.targets, Number));
          bytes += window.bytes;
        }
        assert.deepEqual(tokens, [...stream.tokens.subarray(0, -1)]);
        assert.deepEqual(targets, [...stream.tokens.subarray(1)]);
        assert.equal(bytes, stream.bytes);
      },
    ),
    { numRuns: 60 },
  );
});

test('evaluationWindows makes full batches, then rows, then a part of a row', () => {
  const stream = createTokenStream([documentOf('a', 'x'.repeat(4 * 10 * 2 + 25 - 1))]);
  const shapes = [...evaluationWindows(stream, { context: 10, batch: 4 })].map(({ rows, columns }) => [
    rows,
    columns,
  ]);
  assert.deepEqual(shapes, [
    [4, 10],
    [4, 10],
    [2, 10],
    [1, 5],
  ]);
});

test('evaluationWindows stops before bytesMax, but gives one window', () => {
  const stream = createTokenStream([documentOf('a', textOf('a', 100))]);
  const covered = (bytesMax: number): number =>
    [...evaluationWindows(stream, { context: 50, batch: 2, bytesMax })].reduce(
      (sum, { bytes }) => sum + bytes,
      0,
    );
  assert.equal(covered(1_000), 1_000);
  assert.equal(covered(1_099), 1_000);
  assert.equal(covered(1), 100);
  assert.equal(covered(1e9), stream.bytes);
});

test('evaluationWindows refuses an empty stream and shapes that are none', () => {
  const empty = streamOfTokens(new Uint16Array());
  const stream = createTokenStream([documentOf('a', 'text')]);
  const isError = (code: string) => (error: unknown) => error instanceof DataError && error.code === code;
  assert.throws(() => evaluationWindows(empty, { context: 8, batch: 1 }).next(), isError('too-little-text'));
  assert.throws(() => evaluationWindows(stream, { context: 0, batch: 1 }).next(), isError('bad-input'));
  assert.throws(() => evaluationWindows(stream, { context: 8, batch: -1 }).next(), isError('bad-input'));
});

test('evaluationWindows counts bytes exactly for the whole, and in proportion for a part, whatever a token is', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 2, max: 900 }), fc.integer({ min: 1, max: 40 }), (length, context) => {
      const stream = streamOfTokens(new Uint16Array(length).fill(7), 3 * length + 1);
      const windows = [...evaluationWindows(stream, { context, batch: 2 })];
      assert.equal(
        windows.reduce((sum, { bytes }) => sum + bytes, 0),
        3 * length + 1,
      );
      for (const { bytes, targets } of windows.slice(0, -1))
        assert.ok(Math.abs(bytes - targets.length * (3 + 1 / length)) <= 1);
    }),
  );
});

test('evaluationWindows leaves out of count what is only read', () => {
  const tokens = Uint32Array.from({ length: 101 }, (_, i) => (i > 20 && i <= 60 ? i + unlearned : i || 256));
  const windows = [...evaluationWindows(streamOfTokens(tokens), { context: 10, batch: 1, ignored: -1 })];
  assert.deepEqual(
    windows.map(({ predicted, bytes, targets }) => [
      predicted,
      bytes,
      targets.filter((target) => target < 0n).length,
    ]),
    Array(6).fill([10, 10, 0]),
  );
  assert.equal(windows[2]?.tokens[0], 60n);
});

test('evaluationWindows gives several conversations however few bytes are asked for, and text between them', () => {
  const conversation = [1 + unlearned, 2, 3];
  const stream: TokenStream = {
    ...streamOfTokens(Uint32Array.from([...Array(20).fill(conversation).flat(), ...Array(41).fill(9)])),
    spans: () => Array.from({ length: 20 }, (_, i) => ({ kind: 'conversation', start: 3 * i, length: 3 })),
  };
  const windows = evaluationWindows(stream, { context: 4, batch: 1, ignored: -1, bytesMax: 1 });
  assert.deepEqual(
    Array.from(windows, ({ columns }) => columns),
    [2, 4, 2, 2, 4, 2, 2, 4],
  );
});
