import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inHomeWords } from '../../src/home/problem.ts';

test('inHomeWords keeps the warning, the cause and the remedy', () => {
  for (const [message, plain = message] of [
    ['Cannot read --data: there is no file at /a', 'Cannot read the files: there is no file at /a'],
    ['note marked as private: pass `--include` to train on it'],
    ['No answer. Ask the founder, or pass the link to `murmur doctor`.', 'No answer. Ask the founder.'],
    [
      'the noise of --privacy may harm it. Use 500 or more.',
      'the noise of differential privacy may harm it. Use 500 or more.',
    ],
    ['It is protected. Pass --privacy.', 'It is protected. Choose differential privacy.'],
    ['ignoring --privacy-units, which needs --privacy.'],
    ['Cannot start: --context 8 is too short'],
    ['To train on all, create the run with --context 900 or more, or shorten them.'],
    [
      'Remove those that are confidential, or use --privacy.',
      'Remove those that are confidential, or use differential privacy.',
    ],
    ['Check `murmur status` of the peer.', 'Check the dashboard of the peer.'],
    ['there is no replay (--replay 0 turns that off)', 'there is no replay'],
    ['/notes/a --draft.md: the text is garbled'],
  ])
    assert.equal(inHomeWords(message), plain);
});
