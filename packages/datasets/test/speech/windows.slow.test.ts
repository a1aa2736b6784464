import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { seed } from '../../../../test/seed.ts';
import { createInput } from '../../src/batches/inputs.ts';
import { clipTokensMax } from '../../src/speech/defaults.ts';
import { drawWindow, sampleShapes, writeWindow } from '../../src/speech/windows.ts';

const marks = {
  end: 1_000,
  start: 1_001,
  language: 1_002,
  transcribe: 1_003,
  previous: 1_004,
  noTimestamps: 1_005,
};
const zero = marks.noTimestamps + 1;
/** The audio of clip n has the value n, and so has each of its tokens. */
const sizes = [
  [0.3, 2],
  [2, 9],
  [4.5, 30],
  [1, 60],
  [12, 100],
  [30, clipTokensMax],
];
const clips = sizes.map(([seconds, tokens], at) => ({
  samples: new Float32Array(16_000 * seconds).fill(at + 1),
  tokens: Array(tokens).fill(at + 1),
}));

test('a window fills 30 seconds, ends its text, and has whole transcripts at the times of their audio', () => {
  const random = createRandom(`${seed}`);
  const inputs = Object.fromEntries(
    Object.entries(sampleShapes).map(([name, shape]) => [
      name,
      createInput(name === 'audio' ? 'float32' : 'int64', [1, ...shape]),
    ]),
  );
  const next = () => clips[random.below(random.unit() < 0.8 ? 4 : 6)];
  const seen = new Set();
  for (let count = 0; count < 500; count++) {
    const window = drawWindow(next, () => next().tokens, marks, random);
    writeWindow(window, marks, inputs, 0, random);
    const [spans, tokens, targets] = ['spans', 'tokens', 'targets'].map((name) =>
      Array.from(inputs[name].data, Number),
    );
    assert.equal(
      spans.reduce((sum, span) => sum + span),
      1_500,
    );
    const sound = Math.ceil((inputs.audio.data.findLastIndex(Boolean) + 1) / 320);
    assert.ok(spans.slice(0, sound).every((span) => span === 1));
    const [from, to] = [tokens.indexOf(marks.start), targets.indexOf(marks.end)];
    assert.ok(
      from < to &&
        targets.every(
          (target, at) => target === -100 || (at >= from && (at === to || target === tokens[at + 1])),
        ),
    );
    const written = window.tokens;
    assert.deepEqual(tokens.slice(to + 1 - written.length, to + 1), written);
    if (window.sounds.length > 1 && written.filter((token) => token >= zero).length > 3)
      assert.ok(written.length <= 220);
    for (
      let at = 0;
      window.isTimed && at < written.length - 1;
      at += clips[written[at + 1] - 1].tokens.length + 2
    ) {
      const clip = clips[written[at + 1] - 1];
      const [start, end] = [written[at] - zero, written[at + 1 + clip.tokens.length] - zero];
      assert.ok(Math.abs(end - start - clip.samples.length / 320) <= 1 && end <= 1_500);
      assert.equal(inputs.audio.data[160 * (start + end)], clip.tokens[0]);
    }
    const kinds = {
      thin: spans.at(-1) === 0,
      full: window.isFull,
      prompted: from > 0,
      plain: !window.isTimed,
      cut: written.at(-2) >= zero,
    };
    for (const kind in kinds) if (kinds[kind]) seen.add(kind);
  }
  assert.equal(seen.size, 5);
});
