import assert from 'node:assert/strict';
import { test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import { stopClock } from '../../../../test/clock.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import type { CorpusProgress } from '../../src/corpus/corpus.ts';
import { createCorpus } from '../../src/corpus/create-corpus.ts';
import { createPace } from '../../src/corpus/reading-pace.ts';
import { readInto, textOf } from './setting.ts';

test('createPace goes by the last half minute: what was recalled before took no time', () => {
  let now = 0;
  const secondsLeft = createPace(() => now);
  const totalBytes = 1_000_000;
  assert.equal(secondsLeft({ doneBytes: 0, totalBytes }), undefined);
  now = 10;
  secondsLeft({ doneBytes: 500_000, totalBytes });
  for (let second = 1; second <= 60; second++) {
    now = 1_000 * second;
    secondsLeft({ doneBytes: 500_000 + 1_000 * second, totalBytes });
  }
  now = 61_000;
  assert.equal(Math.round(secondsLeft({ doneBytes: 561_000, totalBytes }) ?? 0), 439);
});

test('createCorpus tells how far a long reading is, and its end', async (t) => {
  const clock = stopClock(t);
  const told: CorpusProgress[] = [];
  const onProgress = (progress: CorpusProgress): void => void told.push(progress);
  const init = { directory: temporaryFolder(t), seed: '', tokenizer: byteTokenizer, onProgress };
  const corpus = await createCorpus(init, async (taker, options) => {
    await readInto(taker, [{ path: 'a', texts: [textOf('a', 400)] }]);
    for (const doneBytes of [1, 50, 100]) {
      options.onProgress({ doneBytes, totalBytes: 100 });
      if (doneBytes === 1) clock.advance(1_050);
    }
  });
  corpus.close();
  assert.deepEqual(
    told.map(({ doneBytes }) => doneBytes),
    [50, 100],
  );
});
