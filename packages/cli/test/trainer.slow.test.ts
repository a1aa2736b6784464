import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import { seed } from '../../../test/seed.ts';
import { torchPython } from '../../../test/torch-python.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

const bounded = { timeout: 240_000 };
const isLinux = process.platform === 'linux';

describe('murmur start --trainer', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-trainer-'));
  const store = join(directory, 'peer');
  const text = join(directory, 'text.txt');
  const options = ['start', '--store', store, '--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'];
  /** By this variable a test knows the processes that its peer has started. */
  const mark = `MURMURATION_TEST=${directory}`;

  before(async () => {
    writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
    const sizes = ['--context', '32', '--width', '32', '--layers', '1', '--heads', '2'];
    const init = await runMurmur('init', '--store', store, '--rounds', '100000', '--batch', '2', ...sizes);
    assert.equal(init.code, 0, init.stderr);
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  const marked = (): number[] =>
    readdirSync('/proc')
      .map(Number)
      .filter((id) => {
        try {
          return id > 0 && readFileSync(`/proc/${id}/environ`, 'utf8').split('\0').includes(mark);
        } catch {
          return false;
        }
      });

  /** What the next peer says of its trainer; `during` may use it before it is stopped. */
  async function trainerOf(
    words: readonly string[],
    during?: (peer: ReturnType<typeof startMurmur>) => Promise<void>,
  ) {
    const peer = startMurmur([...options, ...words]);
    const exit = exitOf(peer);
    const opened = await lineOf(peer, isKind('opened'));
    await during?.(peer);
    peer.kill('SIGTERM');
    const { code, stderr } = await exit;
    assert.equal(code, 0, stderr);
    return opened.trainer;
  }

  test('says why a program does not train, and what helps', bounded, async () => {
    const { code, stderr } = await runMurmur(
      ...options,
      '--data',
      text,
      '--trainer',
      join(directory, 'none'),
    );
    assert.equal(code, 1);
    assert.match(
      stderr,
      /cannot start .*none: program not found.*\sPass --no-trainer to train with the built-in engine\./,
    );
  });

  test('trains with PyTorch, goes on when that is killed, and is remembered', {
    ...bounded,
    skip: torchPython.skip || !isLinux,
  }, async () => {
    const launch = `env '${mark}' OMP_NUM_THREADS=1 '${torchPython.path}'`;
    const told = await trainerOf(['--data', text, '--trainer', 'torch', '--launch', launch], async (peer) => {
      await lineOf(peer, isKind('certified'));
      const processes = marked();
      assert.ok(processes.length > 0);
      for (const id of processes) process.kill(id, 'SIGKILL');
      const stopped = (await lineOf(peer, isKind('trainer-stopped'))) as unknown as PeerEvent;
      assert.match(stopped.kind === 'trainer-stopped' ? stopped.reason : '', /SIGKILL/);
      const { status } = (await lineOf(peer, isTrainingAgain)) as { status?: { trainer?: unknown } };
      assert.match(JSON.stringify(status?.trainer), /"name":"PyTorch.*"stopped":\{"count":1,/);
    });
    assert.match(String(told), /^PyTorch \d/);
    assert.equal(await trainerOf([]), told);
    assert.deepEqual(marked(), []);
    assert.equal(await trainerOf(['--no-trainer']), undefined);
  });
});

test('the example in NumPy teaches its model to tell flowers apart', {
  ...bounded,
  skip: torchPython.skip,
}, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-flowers-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const example = (name: string): string => join(import.meta.dirname, '../../trainer/examples', name);
  execFileSync(torchPython.path, [example('flowers.py')], { cwd: directory });
  const store = ['--store', join(directory, 'peer')];
  const data = ['--data', join(directory, 'flowers')];
  const murmur = async (...words: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runMurmur(...words, ...store);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const model = ['--model', join(directory, 'flowers.onnx'), '--loss', 'cross-entropy'];
  await murmur('init', ...model, '--rounds', '10', '--learning-rate', '0.1', '--k', '1024', `--seed=${seed}`);
  const trainer = ['--trainer', `'${torchPython.path}' '${example('numpy_trainer.py')}'`];
  const alone = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'];
  const peer = startMurmur(['start', ...store, ...data, ...trainer, ...alone]);
  const exit = exitOf(peer);
  await lineOf(peer, ({ kind, round }) => kind === 'certified' && round === 10);
  peer.kill('SIGTERM');
  assert.equal((await exit).code, 0);
  assert.match(await murmur('status', '--json'), /NumPy|numpy_trainer/);
  const { loss } = JSON.parse(await murmur('eval', ...data, '--json'));
  assert.ok(loss < 0.7 * Math.log(3), `a guess loses ${Math.log(3)}, the model ${loss}`);
});

test('PyTorch trains with --privacy until the budget is spent', {
  ...bounded,
  skip: torchPython.skip,
}, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-private-trainer-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const store = ['--store', join(directory, 'peer')];
  const ledger = process.env.MURMUR_PRIVACY_LEDGER;
  process.env.MURMUR_PRIVACY_LEDGER = join(directory, 'ledger');
  t.after(() => {
    if (ledger === undefined) delete process.env.MURMUR_PRIVACY_LEDGER;
    else process.env.MURMUR_PRIVACY_LEDGER = ledger;
  });
  const data = join(directory, 'notes.jsonl');
  const notes = Array.from({ length: 32 }, (_, note) =>
    JSON.stringify({ text: `note ${note} of a patient` }),
  );
  writeFileSync(data, notes.join('\n'));
  const sizes = ['--context', '16', '--width', '16', '--layers', '1', '--heads', '1', '--batch', '16'];
  const init = await runMurmur('init', ...store, '--rounds', '100000', ...sizes);
  assert.equal(init.code, 0, init.stderr);
  const trainer = ['--trainer', 'torch', '--launch', `env OMP_NUM_THREADS=1 '${torchPython.path}'`];
  const alone = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'];
  const peer = startMurmur([
    'start',
    ...store,
    '--data',
    data,
    '--privacy',
    'epsilon=8',
    ...trainer,
    ...alone,
  ]);
  const exit = exitOf(peer);
  t.after(() => peer.kill('SIGKILL'));
  assert.match(String((await lineOf(peer, isKind('opened'))).trainer), /^PyTorch \d/);
  const statusOf = (line: Record<string, unknown>) => line.status as PeerStatus | undefined;
  const last = await lineOf(peer, (line) => {
    const status = statusOf(line);
    return status?.rests?.reason === 'budget-spent' && (status.privacy?.spent ?? 0) > 7.5;
  });
  peer.kill('SIGTERM');
  assert.equal((await exit).code, 0);
  const { privacy, trainer: used } = statusOf(last) ?? {};
  assert.ok(privacy && privacy.spent <= 8 && privacy.roundsLeft === 0, JSON.stringify(privacy));
  assert.deepEqual([privacy.stepsWithoutNoise, used?.stopped], [undefined, undefined]);
});

/** Whether a status says that steps were made after the trainer had ended. */
function isTrainingAgain(line: Record<string, unknown>): boolean {
  const { trainer, tokensPerSecond } = (line.status ?? {}) as {
    readonly trainer?: { readonly stopped?: unknown };
    readonly tokensPerSecond?: number;
  };
  return trainer?.stopped !== undefined && (tokensPerSecond ?? 0) > 0;
}
