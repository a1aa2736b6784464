import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chrF } from '../../../src/evaluator/own-text/chrf.ts';

test('chrF equals corpus_chrf of sacreBLEU 2.6.0', () => {
  const rows = [
    ['The cat sat on the mat.', 'A cat sits on the mat .', 54.74524866704883],
    ['card_arrival', 'ok', 0],
    ['', 'lost', 0],
    ['नमस्ते दुनिया', 'नमस्कार दुनिया', 46.3083088096897],
    ['今天😀好', '今天😀很好', 42.94768069039914],
    ['aaaa', 'aa', 78.125],
  ];
  for (const row of rows) assert.equal(chrF([row]).toFixed(9), row[2].toFixed(9));
  assert.equal(chrF(rows).toFixed(9), '45.820126289');
});
