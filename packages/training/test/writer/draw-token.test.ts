import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drawToken } from '../../src/writer/draw-token.ts';

const logits = Float32Array.of(0, Math.log(4), Math.log(2), Math.log(3));
const all = (): boolean => true;

/** How often each token is drawn when random numbers are spread evenly. */
function shares(mayDraw: (token: number) => boolean, drawing: Parameters<typeof drawToken>[2]): number[] {
  const counts = [0, 0, 0, 0];
  for (let i = 0; i < 1_000; i++) {
    const token = drawToken(logits, mayDraw, drawing, (i + 0.5) / 1_000);
    counts[token] = (counts[token] as number) + 1;
  }
  return counts;
}

test('tokens are drawn in proportion to exp(logit ÷ temperature)', () => {
  assert.deepEqual(shares(all, { temperature: 1, topP: 1 }), [100, 400, 200, 300]);
  const squares = shares(all, { temperature: 0.5, topP: 1 });
  assert.ok(Math.abs((squares[1] as number) - 16_000 / 30) < 2);
});

test('only the likeliest tokens are drawn whose shares reach top_p', () => {
  assert.deepEqual(shares(all, { temperature: 1, topP: 0.7 }), [0, 571, 0, 429]);
  assert.deepEqual(shares(all, { temperature: 1, topP: 0.3 }), [0, 1_000, 0, 0]);
});

test('temperature 0 takes the likeliest that may be drawn', () => {
  assert.equal(drawToken(logits, all, { temperature: 0, topP: 1 }, 0.5), 1);
  assert.equal(
    drawToken(logits, (token) => token !== 1, { temperature: 0, topP: 1 }, 0.5),
    3,
  );
});

test('logits that are no numbers are an error', () => {
  const nothing = Float32Array.of(Number.NaN, Number.NaN);
  assert.throws(() => drawToken(nothing, all, { temperature: 1, topP: 1 }, 0.5), { code: 'not-finite' });
});
