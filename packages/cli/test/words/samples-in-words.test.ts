import assert from 'node:assert/strict';
import { test } from 'node:test';
import { samplesInWords } from '../../src/words/samples-in-words.ts';

test('samplesInWords counts samples, and pictures by class', () => {
  assert.equal(samplesInWords({ count: 1_200 }), 'read 1,200 samples');
  const classes = Array.from({ length: 12 }, (_, number) => ({ name: `kind-${number}`, number, count: 7 }));
  assert.equal(
    samplesInWords({ count: 14, classes: classes.slice(0, 2) }),
    'read 14 images, by class: 0 kind-0 (7), 1 kind-1 (7)',
  );
  assert.match(
    samplesInWords({ count: 7, classes: [{ number: 0, name: '0', count: 7 }] }),
    /class: 0 \(7\)$/,
  );
  assert.match(samplesInWords({ count: 84, classes, isTable: true }), /^read 84 rows, by class/);
  assert.match(samplesInWords({ count: 84, classes }), /9 kind-9 \(7\), and 2 more$/);
});
