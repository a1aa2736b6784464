import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDownloadView } from '../../src/terminal/download-view.ts';

test('createDownloadView logs totals, and a speed without the bytes that were resumed', () => {
  let [text, nowMs] = ['', 0];
  const view = createDownloadView('tiny', { write: (more) => (text += more) }, () => nowMs);
  for (; nowMs <= 15_000; nowMs += 1_000) view.show({ bytes: 70e6 + 2_000 * nowMs, totalBytes: 100e6 });
  view.close();
  assert.equal(
    text,
    'downloading tiny: 70.0 MB of 100 MB\ndownloading tiny: 90.0 MB of 100 MB, 2.00 MB/s, 5 s left\n' +
      'downloaded tiny: 100 MB in 15 s\n',
  );
});
