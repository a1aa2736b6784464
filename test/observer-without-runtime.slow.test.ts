import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { exitOf, isKind, lineOf, murmur } from '../packages/cli/test/murmur-process.ts';
import { createPeer } from '../packages/peer/src/index.ts';
import { collectEvents, createTinyRun, loopback } from '../packages/peer/test/tiny-run.ts';
import { formatRunLink } from '../packages/run/src/index.ts';
import { bounded } from './bounded.ts';

/**
 * Makes onnxruntime unresolvable for `import` and `require`, also in child processes. Each process logs that it has
 * started, and each attempt to resolve, so that one whose error is caught still shows.
 */
const withoutRuntime = (log: string): string =>
  `--import=data:text/javascript,${encodeURIComponent(`
    import { appendFileSync } from 'node:fs';
    import { registerHooks } from 'node:module';
    const note = (line) => appendFileSync(${JSON.stringify(log)}, line + '\\n');
    note(process.send ? 'child' : 'command');
    registerHooks({
      resolve(specifier, context, next) {
        if (!specifier.startsWith('onnxruntime')) return next(specifier, context);
        note(specifier);
        throw Object.assign(new Error(specifier), { code: 'MODULE_NOT_FOUND' });
      },
    });`)}`;

test('an observer follows a run to its end without onnxruntime, which its first evaluation loads', {
  timeout: bounded.timeout,
}, async (t) => {
  const run = await createTinyRun({ founders: 2, rounds: 3, quorum: 'byzantine' });
  t.after(() => run.remove());
  const training = collectEvents();
  const founder = await createPeer(
    { config: { ...loopback, directory: run.store(0), data: [run.text] } },
    training,
  );
  t.after(() => founder.stop());
  const log = join(run.directory, 'log');
  const start = (options: readonly string[], ...args: string[]) => {
    const child = spawn(process.execPath, [...options, murmur, ...args, '--store', run.store(1), '--json']);
    t.after(() => child.kill('SIGKILL'));
    return child;
  };

  // It is the second of two voters: no round is certified unless its engine computes the same parameters.
  const link = formatRunLink({ runId: run.runId, peers: founder.addresses() });
  const network = ['--no-mdns', '--listen', '/ip4/127.0.0.1/tcp/0'];
  const observer = start([withoutRuntime(log)], 'join', link, '--observer', '--until-end', ...network);
  const exit = exitOf(observer);
  const followed = await lineOf(observer, isKind('ended'));
  const ended = await training.until('ended');
  assert.ok(ended.kind === 'ended' && training.events.some(({ kind }) => kind === 'contributed'));
  assert.deepEqual([followed.round, followed.stateRoot], [3, ended.stateRoot]);
  assert.equal((await exit).code, 0);
  assert.equal(readFileSync(log, 'utf8'), 'command\nchild\n');

  const refused = await exitOf(start([withoutRuntime(log)], 'eval', '--data', run.text));
  assert.match(refused.stderr, /^murmur: Cannot load onnxruntime: the installation is incomplete\. .*\n$/);
  assert.match(readFileSync(log, 'utf8'), /^onnxruntime-node$/m);
  const evaluated = await exitOf(start([], 'eval', '--data', run.text));
  assert.deepEqual([evaluated.code, evaluated.stderr], [0, '']);
});
