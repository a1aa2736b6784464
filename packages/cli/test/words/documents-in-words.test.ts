import assert from 'node:assert/strict';
import { test } from 'node:test';
import { documentsInWords } from '../../src/words/documents-in-words.ts';
import { findingsInWords } from '../../src/words/findings-in-words.ts';

const amount = { files: 1, documents: 1, bytes: 2_000, tokens: 500 };

test('documentsInWords says what was read, and nothing of what did not occur', () => {
  const report = { ...amount, formats: { text: amount }, left: [], guesses: [], beginning: 'नमस्ते\nदुनिया\n' };
  assert.equal(
    documentsInWords(report),
    'read 1 file with 1 document: text 2.00 kB (500 tokens)\npreview: नमस्ते दुनिया',
  );
});

test('documentsInWords counts what was left out by reasons, and leads to the names', () => {
  const report = {
    files: 2,
    tokens: 1_000,
    documents: 5,
    bytes: 4_000,
    formats: { text: amount, JSON: { ...amount, documents: 4 } },
    left: [
      { path: 'a', reason: 'an archive: unpack it' },
      { path: 'b', reason: 'same text as c', code: 'duplicate', copyOf: 'c' },
      { path: 'd', reason: 'same text as e', code: 'duplicate', copyOf: 'e' },
    ],
    guesses: [{ path: 'f', guess: 'cp850' }],
    beginning: 'x'.repeat(200),
  };
  assert.deepEqual(documentsInWords(report).split('\n'), [
    'read 2 files with 5 documents: text 2.00 kB (500 tokens), JSON 2.00 kB (500 tokens), total 4.00 kB (1.00k tokens)',
    `preview: ${'x'.repeat(60)}…`,
    'skipped 3: 2 × same text as another, 1 × an archive',
    'guessed the encoding of 1 file',
    'run `murmur data show` with the same paths to list these files',
  ]);
});

test('findingsInWords names the first findings on a line each, and counts all', () => {
  const finding = { path: 'a\nb.md', where: 'line 3', what: 'password', isLeftOut: true };
  assert.deepEqual(
    findingsInWords(
      {
        findings: [finding, { ...finding, what: 'PIN' }, finding, finding],
        findingCounts: { leftOut: 9, flagged: 0 },
      },
      1,
    ),
    [
      'Left out of training (9):\n  a b.md, line 3: password\n  and 8 more (PIN, password): see `murmur data show`\n  To train on a file unfiltered, pass --include GLOB.',
    ],
  );
});
