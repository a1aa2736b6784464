import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DigestError, EngineError, withSentence } from '@murmuration/base';
import { StoreError } from '@murmuration/store';
import { Command } from 'commander';
import { withRemedy } from '../../src/words/remedy.ts';

const parsed = (...words: string[]): Command =>
  new Command('init')
    .option('--store <folder>')
    .option('--founder <id>', '', (value, earlier: string[] = []) => [...earlier, value])
    .option('--rounds <count>', '', Number)
    .option('--patience <rounds>', '', Number)
    .parse(words, { from: 'user' });
const bad = (message: string) => new DigestError(message, { code: 'bad-peer-id' });

test('withRemedy names the option whose value a message quotes', () => {
  const command = parsed('--store', 'a', '--founder', 'x', '--founder', 'foo', '--rounds', '5');
  assert.equal(
    withRemedy(bad('expected an id, got "foo"'), command),
    'expected an id, got "foo". Check --founder.',
  );
  assert.equal(
    withRemedy(bad('expected 9 or more, got 5'), command),
    'expected 9 or more, got 5\nCheck --rounds.',
  );
  assert.equal(
    withRemedy(bad('patience: expected more.'), command),
    'patience: expected more. Check --patience.',
  );
  for (const message of [
    'expected 15 of 5.5 foods',
    'a: damaged',
    '--rounds: got 5',
    'expected 5 or more, got ""',
  ])
    assert.equal(withRemedy(bad(message), command), message);
  assert.equal(withRemedy(bad('got "foo"'), undefined), 'got "foo"');
});

test('withRemedy names the option that helps where nobody typed one, if the command has it', () => {
  const missing = new StoreError('murmuration-peer: nothing there.', { code: 'missing' });
  assert.match(
    withRemedy(missing, parsed()),
    /nothing there\. Pass --store with the peer's data directory\.$/,
  );
  assert.equal(withRemedy(missing, new Command('demo')), missing.message);
});

test('withRemedy says what a trainer lacks, or how to do without it', () => {
  const command = new Command('start').option('--no-trainer');
  const failed = (message: string): string =>
    withRemedy(new EngineError(message, { code: 'trainer-failed' }), command);
  for (const lacks of [
    "the trainer ended (exit code 1): ModuleNotFoundError: No module named 'torch'",
    '/usr/bin/python3: Error while finding module (ModuleNotFoundError: No module named torch)',
    'cannot start /srv/venv/bin/torchrun: it is not there',
  ])
    assert.equal(
      failed(lacks),
      withSentence(lacks, 'Install PyTorch: python3 -m pip install torch numpy onnx transformers'),
    );
  assert.match(failed('cannot start python3: it is not there'), /\nPyTorch needs Python 3\.12 or newer\.$/);
  assert.match(
    failed('the trainer ended (exit code 3)'),
    /3\)\. Pass --no-trainer to train with the built-in engine\.$/,
  );
});

test('withSentence puts no period behind what may be a path, a link or a command', () => {
  assert.equal(withSentence('It failed.', 'Retry.'), 'It failed. Retry.');
  assert.equal(withSentence("Cannot open 'a'", 'Retry.'), "Cannot open 'a'. Retry.");
  assert.equal(withSentence('Nothing is at /srv/a', 'Retry.'), 'Nothing is at /srv/a\nRetry.');
});
