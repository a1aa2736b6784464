import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { openStore } from '@murmuration/store';
import { murmur } from '../packages/cli/test/murmur-process.ts';
import { until } from './until.ts';

interface Exit {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function run(args: readonly string[], onStart?: (child: ChildProcess) => void): Promise<Exit> {
  const child = spawn(process.execPath, [murmur, ...args], { stdio: ['ignore', 'pipe', 'pipe'] });
  let stdout = '';
  let stderr = '';
  child.stdout.on('data', (data: Buffer) => {
    stdout += data.toString();
  });
  child.stderr.on('data', (data: Buffer) => {
    stderr += data.toString();
  });
  onStart?.(child);
  return new Promise((resolve) => child.once('exit', (code) => resolve({ code, stdout, stderr })));
}

/** Processes whose command line names `folder`. */
function processesOf(folder: string): string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .filter((pid) => {
      try {
        return Number(pid) !== process.pid && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(folder);
      } catch {
        return false;
      }
    });
}

/** Bytes of each delta that a peer has sent. */
function deltaSizes(directory: string): number[] {
  const store = openStore({ directory, readOnly: true });
  try {
    return store.sent().flatMap(({ kind, size }) => (kind === 'delta' && size ? [size] : []));
  } finally {
    store.close();
  }
}

describe('murmur demo', () => {
  let directory = '';
  /** One for all, so that its text is prepared once. */
  let folder = '';
  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'murmuration-demo-'));
    folder = join(directory, 'demo');
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test('with --parts builds a model of four times a peer, and leaves no process', {
    timeout: 600_000,
  }, async () => {
    const { code, stdout, stderr } = await run([
      'demo',
      '--parts',
      '--steps',
      '60',
      '--directory',
      folder,
      '--json',
    ]);
    assert.equal(code, 0, stderr);
    const { edition, languages, chosen, isRecovered, isWithdrawalExact } = JSON.parse(stdout);
    assert.ok(edition.sizes.whole.parameters > 4 * edition.sizes.path.parameters);
    assert.deepEqual([chosen, isRecovered, isWithdrawalExact], [languages, true, true]);
    assert.deepEqual(processesOf(folder), []);
  });

  test('in short ends with equal roots, a table and exit code 0', { timeout: 480_000 }, async () => {
    const short = ['--steps', '20', '--solo', 'none', '--directory', folder, '--json'];
    const { code, stdout, stderr } = await run(['demo', ...short]);
    assert.equal(code, 0, stderr);
    const result = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as {
      equal: boolean;
      roots: Record<string, string>;
      rounds: number;
      bitsPerByte: Record<string, { common: number; solo: number | null }>;
      bytes: { timesSmaller: number; sentPerPeer: number; dataParallelPerPeer: number };
      peers: { fr: { steps: number; dataParallel: number } };
      killed: { endedEqual: boolean };
      late: { endedEqual: boolean };
      exported: string;
    };
    assert.equal(result.equal, true);
    assert.equal(Object.keys(result.roots).length, 5);
    assert.equal(new Set(Object.values(result.roots)).size, 1);
    assert.equal(result.rounds, 4);
    assert.ok(result.killed.endedEqual && result.late.endedEqual);
    const { timesSmaller, sentPerPeer, dataParallelPerPeer } = result.bytes;
    assert.equal(timesSmaller, dataParallelPerPeer / sentPerPeer);
    // That ratio counts gossip, which grows with the time that the run takes. The size of a delta does not.
    const { fr } = result.peers;
    const roundOfGradients = (fr.dataParallel / fr.steps) * (20 / result.rounds);
    const sizes = Object.keys(result.roots).flatMap((language) =>
      deltaSizes(join(folder, 'peers', language)),
    );
    const toFourPeers = 4 * Math.max(...sizes);
    assert.ok(toFourPeers > 0 && roundOfGradients > 120 * toFourPeers, `${roundOfGradients} and ${sizes}`);
    for (const { common } of Object.values(result.bitsPerByte))
      assert.ok(common > 0 && common < 8, `${common}`);
    assert.ok(existsSync(result.exported));
    const generated = await run(['generate', '--model', result.exported, '--prompt', 'La ', '--bytes', '20']);
    assert.equal(generated.code, 0, generated.stderr);
    assert.match(generated.stdout, /^La /);
  });

  test('that is terminated leaves no process behind', { timeout: 180_000 }, async () => {
    const started = Promise.withResolvers<ChildProcess>();
    const exit = run(['demo', '--steps', '60', '--directory', folder], started.resolve);
    await until('the demo and its first peers run', () => processesOf(folder).length >= 3);
    (await started.promise).kill('SIGTERM');
    assert.equal((await exit).code, 143);
    await until(
      () => `${processesOf(folder)} have ended`,
      () => processesOf(folder).length === 0,
    );
  });
});
