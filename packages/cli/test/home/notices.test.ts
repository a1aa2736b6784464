import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNotices } from '../../src/home/notices.ts';

test('createNotices lists each warning once, and those about data until the next reading', () => {
  let shown: readonly string[] = [];
  const note = createNotices((notices) => {
    shown = notices;
  });
  note({ kind: 'notice', message: 'Warning: a.pdf is garbled' });
  note({ kind: 'documents', training: { warnings: ['a.pdf is garbled'], studyWarnings: ['Too long'] } });
  note({ kind: 'data-changed' });
  assert.deepEqual(shown, ['a.pdf is garbled', 'Too long']);
  note({ kind: 'documents', training: { warnings: [] } });
  note({ kind: 'synced-folder', path: '/a', service: 'Dropbox' });
  assert.match(shown.join('|'), /^a.pdf is garbled\|the data directory \/a is in Dropbox.*move it/);
});
