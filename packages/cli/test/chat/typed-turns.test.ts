import assert from 'node:assert/strict';
import { PassThrough, Writable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { createTypedTurns } from '../../src/chat/typed-turns.ts';

function startTyping(t: TestContext) {
  const shown: string[] = [];
  const output = new Writable({
    decodeStrings: false,
    write(text: string, _, done) {
      shown.push(text);
      done();
    },
  });
  const input = new PassThrough();
  const turns = createTypedTurns({ input, output: Object.assign(output, { columns: 80 }) });
  t.after(() => turns.close());
  const type = (text: string): unknown => input.write(text);
  return { turns, type, shown: () => shown.join('') };
}
const interrupt = '\u0003';

test('a turn is a line, several that end with \\, or what is pasted together', async (t) => {
  const { turns, type } = startTyping(t);
  const asked = (text: string): Promise<string | undefined> => {
    const turn = turns.next();
    type(text);
    return turn;
  };
  assert.equal(await asked('hello\r'), 'hello');
  assert.equal(await asked('one \\\rtwo\r'), 'one \ntwo');
  assert.equal(await asked('see: \u001b[200~a\rb\\\rc\u001b[201~!\r'), 'see: a\nb\\\nc!');
});

test('Ctrl-C stops an answer, and twice ends the chat', async (t) => {
  const { turns, type } = startTyping(t);
  const stopped = turns.during(async (signal) => {
    setImmediate(type, interrupt);
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    return 'stopped';
  });
  assert.equal(await stopped, 'stopped');
  const next = turns.next();
  type(interrupt);
  assert.equal(await next, undefined);
  assert.equal(await turns.next(), undefined);
});

test('Ctrl-C takes back what was typed, and typing goes on', async (t) => {
  const { turns, type, shown } = startTyping(t);
  const next = turns.next();
  for (const text of ['first \\\rsecond', interrupt, 'third', interrupt, 'fourth\r']) type(text);
  assert.equal(await next, 'fourth');
  assert.match(shown(), /again to end the chat/);
  const end = turns.next();
  type('\u0004');
  assert.equal(await end, undefined);
});

test('what is typed during an answer waits for its end', async (t) => {
  const { turns, type, shown } = startTyping(t);
  const first = turns.next();
  type('a\r');
  await first;
  const before = shown();
  await turns.during(async () => {
    type('next question\rand more');
    await new Promise((resolve) => setImmediate(resolve));
    assert.equal(shown(), before);
  });
  assert.equal(await turns.next(), 'next question');
  assert.ok(shown().endsWith('> next question\n'));
  const last = turns.next();
  assert.match(shown(), /> and more/);
  type('!\r');
  assert.equal(await last, 'and more!');
});
