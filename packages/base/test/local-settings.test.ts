import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataDefaults, dataSettingsOf, textSettingsOf } from '../src/local-settings.ts';

test('dataSettingsOf keeps the settings of its group that are set, also to zero', () => {
  const options = { field: 'answer', speaker: null, badRowsMax: 0, threads: 2 };
  assert.deepEqual(dataSettingsOf(options), { field: 'answer', badRowsMax: 0 });
});

test('text settings are unset by default, so that existing token files keep their cache key', () => {
  assert.deepEqual(textSettingsOf(dataDefaults), {});
});
