import assert from 'node:assert/strict';
import { test } from 'node:test';
import { studyParts } from '../../src/words/study-in-words.ts';

test('studyParts counts the study material, or gives the reason for none', () => {
  assert.deepEqual(studyParts({ passages: 2, conversations: 0 }), ['2 passages with generated questions']);
  assert.match(studyParts(undefined, { isPrivate: true }).join(), /plain text.*--privacy/);
  assert.match(
    studyParts(undefined, { obstacle: 'no chat template' }).join(),
    /plain text.*no chat template$/,
  );
});
