import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createPreparationView } from '../../src/terminal/preparation-view.ts';

test('withoutShown drops a warning that was a notice, until the data are read again', (t) => {
  t.mock.method(console, 'error', () => undefined);
  const { following, withoutShown } = createPreparationView();
  following.onProgress({ kind: 'notice', message: 'Warning: shown' });
  const event = { kind: 'samples', count: 9, warnings: ['shown', 'new'] } as const;
  assert.deepEqual(withoutShown(event), { ...event, warnings: ['new'] });
  assert.deepEqual(withoutShown(event), event);
});
