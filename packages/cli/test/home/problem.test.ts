import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutCommands } from '../../src/home/problem.ts';

test('withoutCommands keeps the cause, and drops remedies for a terminal', () => {
  for (const [message, plain = message] of [
    ['Cannot read --data: there is no file at /a', 'Cannot read the files: there is no file at /a'],
    ['note marked as private: pass `--include` to train on it', 'note marked as private.'],
    ['No answer. Ask the founder, or pass the link to `murmur doctor`.', 'No answer. Ask the founder.'],
    [
      'the noise of --privacy may harm it. Use 500 or more.',
      'the noise of differential privacy may harm it. Use 500 or more.',
    ],
    ['It is protected. Pass --privacy.', 'It is protected.'],
    ['there is no replay (--replay 0 turns that off)', 'there is no replay'],
    ['/notes/a --draft.md: the text is garbled'],
  ])
    assert.equal(withoutCommands(message), plain);
});
