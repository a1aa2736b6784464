import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fewPrivacyUnits } from '@murmuration/recipe/presets';
import { createPreparationView } from '../../src/terminal/preparation-view.ts';

test('withoutShown drops a warning that was a notice, until the data are read again', (t) => {
  t.mock.method(console, 'error', () => undefined);
  const { following, withoutShown } = createPreparationView();
  following.onProgress({ kind: 'notice', message: 'Warning: shown', warning: 'shown' });
  following.onProgress({
    kind: 'notice',
    message: 'Warning: Skipped 1 of 9 rows: row 2.',
    warning: 'Skipped 1 of 9 rows: row 2.',
  });
  const skipped = { kind: 'samples-skipped', count: 1, first: 'row 2' } as const;
  assert.equal(withoutShown(skipped), undefined);
  const event = { kind: 'samples', count: 9, warnings: ['shown', 'new'] } as const;
  assert.deepEqual(withoutShown(event), { ...event, warnings: ['new'] });
  assert.deepEqual(withoutShown(event), event);
  assert.equal(withoutShown(skipped), skipped);
});

test('withoutShown does the same for texts', (t) => {
  t.mock.method(console, 'error', () => undefined);
  const { following, withoutShown } = createPreparationView();
  following.onProgress({ kind: 'notice', message: 'Warning: shown', warning: 'shown' });
  const event = { kind: 'documents', beginning: 'Dear Ann', training: { warnings: ['shown', 'new'] } };
  assert.deepEqual(withoutShown(event).training.warnings, ['new']);
  assert.deepEqual(withoutShown(event), event);
});

test('withoutShown warns of few privacy units once, however often the data are read', () => {
  const { withoutShown } = createPreparationView();
  const event = { kind: 'documents', training: { warnings: [fewPrivacyUnits.warning] } };
  assert.deepEqual(
    [1, 2, 3].map(() => withoutShown(event).training.warnings.length),
    [1, 0, 0],
  );
});
