import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Screen } from './screen.ts';

const signalsModule = pathToFileURL(join(import.meta.dirname, '../../../system/src/command/signals.ts')).href;

/** A process that runs for ever unless `stop` ends it; resolves when its handlers are in place. */
async function start(context: TestContext, stop: string, prelude = '') {
  const script = `import { stopOnSignals } from ${JSON.stringify(signalsModule)};
    ${prelude}
    const work = setInterval(() => undefined, 1_000);
    const watch = stopOnSignals(${stop});
    process.stdout.write('ready');`;
  const child = spawn(
    process.execPath,
    [...process.execArgv, '--no-warnings', '--input-type=module', '--eval', script],
    {
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  context.after(() => child.kill('SIGKILL'));
  const errors = text(child.stderr);
  await once(child.stdout, 'data');
  const ended = once(child, 'exit').then(async ([exitCode, signal]) => ({
    exitCode,
    signal,
    errors: await errors,
  }));
  return { child, ended };
}

/** A prelude after which time passes in the process only by `timers.tick`. */
const mockTimers = `const { timers } = (await import('node:test')).mock; timers.enable({ apis: ['setTimeout'] });`;

for (const [signal, expected] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const)
  test(`stopOnSignals stops cleanly on ${signal} and exits with ${expected}`, async (context) => {
    const stop = `async () => { process.stdout.write('stopped'); clearInterval(work); watch.dispose(); }`;
    const { child, ended } = await start(context, stop);
    child.kill(signal);
    const { exitCode, errors } = await ended;
    assert.equal(exitCode, expected);
    assert.match(errors, /press Ctrl-C again to force quit/);
    assert.doesNotMatch(errors, /not stopped within/);
  });

test('stopOnSignals tells that it stops where it is asked to', async (context) => {
  const stop = `() => { clearInterval(work); watch.dispose(); }`;
  const { child, ended } = await start(context, `${stop}, (line) => console.error('told: ' + line)`);
  child.kill('SIGINT');
  const { errors } = await ended;
  assert.equal(errors, 'told: stopping; press Ctrl-C again to force quit\n');
});

for (const [signal, expected, seconds] of [
  ['SIGINT', 130, 2],
  ['SIGTERM', 143, 25],
] as const)
  test(`stopOnSignals ends the process ${seconds} s after ${signal} when a stop never comes back`, async (context) => {
    const stop = `() => { timers.tick(${1_000 * seconds - 1}); console.error('1 ms left'); timers.tick(1); process.exit(9); }`;
    const { child, ended } = await start(context, stop, mockTimers);
    child.kill(signal);
    const { exitCode, errors } = await ended;
    assert.equal(exitCode, expected);
    assert.ok(errors.endsWith(`1 ms left\nnot stopped within ${seconds} s, exiting now\n`), errors);
  });

test('stopOnSignals waits as long as a checkpoint is being saved, and not much longer', async (context) => {
  const stop = `() => {
    const pass = (seconds) => { for (let at = 0; at < seconds; at++) timers.tick(1_000); };
    globalThis.isSaving = true; pass(3_600); globalThis.isSaving = false;
    pass(2); console.error('saved'); pass(2); process.exit(9);
  }`;
  const { child, ended } = await start(context, `${stop}, undefined, () => globalThis.isSaving`, mockTimers);
  child.kill('SIGINT');
  const { exitCode, errors } = await ended;
  assert.equal(exitCode, 130);
  assert.ok(errors.endsWith('saved\nnot stopped within 2 s, exiting now\n'), errors);
});

test('stopOnSignals ends the process at once on the second signal', async (context) => {
  const { child, ended } = await start(context, '() => process.stdout.write("stopping")', mockTimers);
  child.kill('SIGINT');
  await once(child.stdout, 'data');
  child.kill('SIGINT');
  const { exitCode, errors } = await ended;
  assert.equal(exitCode, 130);
  assert.doesNotMatch(errors, /not stopped within/);
});

test('stopOnSignals takes a signal that the launcher passes on for the same one, and the next for a second', async (context) => {
  const stop = `() => {
    process.emit('SIGTERM', 'SIGTERM');
    console.error('still stopping');
    process.emit('SIGTERM', 'SIGTERM');
    console.error('not forced');
  }`;
  const { child, ended } = await start(context, stop, 'process.channel = {};');
  child.kill('SIGTERM');
  const { exitCode, errors } = await ended;
  assert.equal(exitCode, 143);
  assert.match(errors, /still stopping\n$/);
});

test('stopOnSignals says what went wrong while stopping', async (context) => {
  const { child, ended } = await start(context, '() => { throw new Error("the disk is gone"); }');
  child.kill('SIGTERM');
  const { exitCode, errors } = await ended;
  assert.equal(exitCode, 143);
  assert.match(errors, /the disk is gone/);
});

test('SignalWatch.dispose gives the signals back', async (context) => {
  const { child, ended } = await start(context, '() => undefined); watch.dispose(');
  child.kill('SIGINT');
  assert.equal((await ended).signal, 'SIGINT');
});

test('stopOnSignals finishes a stop by Ctrl-Break although the terminal closes', async (context) => {
  const stop = `() => {
    process.emit('SIGHUP', 'SIGHUP');
    for (const output of [process.stdout, process.stderr]) output.emit('error', new Error('write EIO'));
    process.exit(0);
  }`;
  // Under Node's test runner, SIGUSR2 also writes a diagnostic report into the working directory.
  const prelude = `process.report.reportOnSignal = false;
    process.stdout.on('error', () => process.exit(8));
    process.on('SIGUSR2', () => process.emit('SIGBREAK', 'SIGBREAK') || process.exit(9));`;
  const { child, ended } = await start(context, stop, prelude);
  child.kill('SIGUSR2');
  assert.equal((await ended).exitCode, 0);
});

test("stopOnSignals's message outlasts a progress line in a terminal", async (context) => {
  const prelude = `process.stderr.isTTY = true;
    process.env = {};
    const { createTimedLine } = await import(new URL('../../../cli/src/terminal/timed-line.ts', ${JSON.stringify(signalsModule)}));
    const line = createTimedLine('training');`;
  const stop = `() => { line.close(); clearInterval(work); watch.dispose(); }`;
  const { child, ended } = await start(context, stop, prelude);
  child.kill('SIGINT');
  const screen = new Screen(80, 24);
  screen.write((await ended).errors);
  assert.match(screen.lines.join('\n'), /stopping; press Ctrl-C again/);
});
