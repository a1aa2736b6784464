import assert from 'node:assert/strict';
import { test } from 'node:test';
import { printError, wrapError } from '../src/print-error.ts';

const message = 'murmur: Cannot install the service: the peer is running. Stop it first.';

test('wrapError breaks at spaces, and keeps line breaks and indented lines', () => {
  const command = '  murmur start --store my-run --data texts --listen 4150';
  assert.deepEqual(wrapError(`${message}\n${command}`, 40).split('\n'), [
    'murmur: Cannot install the service: the',
    '  peer is running. Stop it first.',
    command,
  ]);
  assert.equal(wrapError('murmur: murmur needs a newer Node', 22), 'murmur: murmur needs a\n  newer Node');
});

test('wrapError never breaks inside a link, a path or a command', () => {
  const path = '/home/ada/My Texts/old letters';
  const cases: readonly (readonly [before: string, kept: string, after: string])[] = [
    ['Join with', `murmur1${'q'.repeat(120)}`, ' again.'],
    ['There is no file at', path, ' any more.'],
    ['Cannot open', "'/srv/our texts/a b.txt'", '. Check the path.'],
    ['Resume it with', "`murmur train --store 'my run'`", '. Then wait.'],
    ['Other users can read it. Run:', 'chmod 600 spare.key', ''],
    ['Install PyTorch:', 'python3 -m pip install torch numpy onnx transformers', ''],
    ['In a clone, run:', 'npm run murmur -- simulate', ''],
    ['Run', 'murmur start --store my-run --data a.txt', ', and wait.'],
  ];
  for (const [before, kept, after] of cases)
    for (let columns = 10; columns <= 80; columns++) {
      const text = `${before} ${kept}${after}`;
      const wrapped = wrapError(text, columns, [path]);
      assert.ok(wrapped.includes(kept), wrapped);
      assert.equal(wrapped.replaceAll('\n  ', ' '), text);
    }
});

test('printError wraps in a terminal only, and removes control characters', (t) => {
  const printed = t.mock.method(console, 'error', () => undefined);
  const { isTTY, columns } = process.stderr;
  t.after(() => Object.assign(process.stderr, { isTTY, columns }));
  for (const isTerminal of [false, true]) {
    Object.assign(process.stderr, { isTTY: isTerminal, columns: 40 });
    printError(message.replace(' ', '\u001b'));
  }
  assert.deepEqual(
    printed.mock.calls.map((call) => call.arguments[0]),
    [message, wrapError(message, 40)],
  );
});

test('wrapError counts the spaces inside a command', () => {
  assert.equal(wrapError('Run `murmur data show` now', 24), 'Run `murmur data show`\n  now');
});
