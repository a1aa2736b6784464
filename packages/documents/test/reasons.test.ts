import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countReasons, noText } from '../src/reasons.ts';

const left = [
  { path: 'c.txt', reason: 'empty', code: 'no-text' },
  ...['a.txt', 'b.txt'].map((copyOf) => ({
    path: 'c.txt',
    reason: `same text as ${copyOf}`,
    code: 'duplicate',
    copyOf,
  })),
];

test('countReasons names the most frequent reason first', () => {
  assert.deepEqual(countReasons(left), ['2 × same text as another', '1 × empty']);
});

test('countReasons counts together what differs behind a colon only', () => {
  const reasons = ['invalid JSON: at 3', 'invalid JSON: at 4', 'an archive: extract it'];
  const some = reasons.map((reason) => ({ path: 'a', reason }));
  assert.deepEqual(countReasons(some), ['2 × invalid JSON', '1 × an archive: extract it']);
});

test('noText says what was found, and which files are read', () => {
  const { code, message } = noText(['texts'], []);
  assert.equal(code, 'no-documents');
  assert.match(message, /^No text found in texts \(no files\)\. Supported formats: Word, .*, text\.$/);
  assert.match(noText(['c.txt'], left.slice(0, 1)).message, /\(empty\)\./);
  assert.match(noText(['texts'], left).message, /all 3 files were skipped: 2 × .* another; 1 × empty\)\./);
});

test('noText ends with the remedy of the only file, without the list of formats', () => {
  const { message } = noText(
    ['a.csv'],
    [{ path: 'a.csv', reason: 'too many malformed rows. Pass `--bad-rows 4`' }],
  );
  assert.equal(message, 'Cannot use a.csv: too many malformed rows. Pass `--bad-rows 4`.');
});
