import assert from 'node:assert/strict';
import { test } from 'node:test';
import { attachChoice } from '../../src/memorizing/attach-choice.ts';
import { allowTag } from '../../src/memorizing/tag-consent.ts';

test('attachChoice reports no tag while MURMUR_GENERATIVE_REPLAY is off, and keeps the consent', () => {
  const settings = new Map();
  const store = {
    getSetting: (name) => settings.get(name),
    putSetting: (name, value) => settings.set(name, value),
  };
  allowTag(store);
  const choice = attachChoice({}, { config: { memorize: true }, store });
  choice.onRun({ run: { data: { kind: 'text' }, delta: {} } });
  choice.handle({ kind: 'documents', fineTuning: {} });
  process.env.MURMUR_GENERATIVE_REPLAY = 'off';
  assert.equal(choice.status().allowsTag, false);
  delete process.env.MURMUR_GENERATIVE_REPLAY;
  assert.equal(choice.status().allowsTag, true);
});
