import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Cid, decodeRunConfig, nameBlob, type RunConfig } from '../packages/base/src/index.ts';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { parametersOf, readModel } from '../packages/graph/src/index.ts';
import { createPeer, type Peer } from '../packages/peer/src/index.ts';
import { loopback } from '../packages/peer/test/tiny-run.ts';
import { type LedgerRound, readLedgerEntry } from '../packages/protocol/src/index.ts';
import { openStore } from '../packages/store/src/index.ts';
import { bounded } from './bounded.ts';

const releases = join(import.meta.dirname, 'releases');

/** What a release itself said of the folders that it left. */
interface Left {
  readonly round: number;
  readonly stateRoot: string;
  readonly parameters: number;
  /** On the held-out part of the first member's text. */
  readonly bitsPerByte: number;
  /** How the model goes on at temperature 0. */
  readonly written: { readonly prompt: string; readonly text: string };
}

const jsonOf = async <T>(...args: string[]): Promise<T> => {
  const { code, stdout, stderr } = await runMurmur(...args, '--json');
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout.split('\n')[0] ?? '') as T;
};

for (const name of readdirSync(releases).filter((name) =>
  existsSync(join(releases, name, 'two-members.tar.gz')),
))
  describe(`the folders of two members as release ${name} left them`, () => {
    const left = JSON.parse(readFileSync(join(releases, name, 'left.json'), 'utf8')) as Left;
    const peers: Peer[] = [];
    let directory = '';
    let [first, second] = ['', ''];
    let run: RunConfig;
    let graph: Uint8Array;
    let newest: LedgerRound;

    before(async () => {
      directory = mkdtempSync(join(tmpdir(), 'murmuration-release-'));
      execFileSync('tar', ['-xzf', join(releases, name, 'two-members.tar.gz'), '-C', directory]);
      [first, second] = [join(directory, 'a'), join(directory, 'b')];
      const store = openStore({ directory: first, readOnly: true });
      const runId = store.runId as Cid;
      run = decodeRunConfig((await store.getBlob(runId)) as Uint8Array);
      graph = (await store.getBlob(run.model.graph)) as Uint8Array;
      newest = readLedgerEntry(store.entries(left.round, 2).at(-1)?.bytes as Uint8Array, runId);
      store.close();
    });
    after(async () => {
      await Promise.all(peers.map((peer) => peer.stop()));
      rmSync(directory, { recursive: true, force: true });
    });

    test('murmur status, log and verify tell the same round and root', bounded, async () => {
      const { round, stateRoot } = left;
      const [status, logged, verdict] = await Promise.all([
        jsonOf<{ round: number; stateRoot: string }>('status', '--store', second),
        jsonOf<{ height: number; stateRoot: string }>('log', '--store', second, '--last', '1'),
        jsonOf<{ height: number; stateRoot: string; replayed: unknown }>('verify', '--store', first),
      ]);
      assert.deepEqual([status.round, status.stateRoot], [round, stateRoot]);
      for (const { height, stateRoot: root } of [logged, verdict])
        assert.deepEqual([height, root], [round, stateRoot]);
      assert.deepEqual(verdict.replayed, [{ from: 1, to: round, base: 0 }]);
    });

    test('murmur export writes the parameters that the ledger names', bounded, async () => {
      const file = join(directory, 'model.onnx');
      await jsonOf('export', file, '--store', first);
      const { initializers } = readModel(readFileSync(file)).graph;
      const values = parametersOf(readModel(graph)).flatMap((parameter) => {
        const found = initializers.find((tensor) => tensor.name === parameter.name);
        return [...((found?.data ?? []) as Float32Array)];
      });
      assert.equal(values.length, left.parameters);
      assert.equal(nameBlob(new Uint8Array(Float32Array.from(values).buffer)).cid, newest.tensors);
    });

    test('murmur eval and generate say what the release said', bounded, async () => {
      const { prompt, text } = left.written;
      const [{ bitsPerByte }, written] = await Promise.all([
        jsonOf<{ bitsPerByte: number }>(
          ...['eval', '--store', first, '--data', join(directory, 'data-a'), '--held-out'],
        ),
        jsonOf<{ text: string }>(
          ...['generate', '--store', second, '--prompt', prompt],
          ...['--bytes', `${text.length}`, '--temperature', '0'],
        ),
      ]);
      assert.ok(Math.abs(bitsPerByte - left.bitsPerByte) < 1e-3, `${bitsPerByte}`);
      assert.equal(written.text, text);
    });

    test(
      'createPeer goes on with certified rounds once the founders have reopened the run',
      bounded,
      async ({ signal }) => {
        const { opening } = await jsonOf<{ opening: string }>('recover', '--store', first, '--yes');
        const { isComplete } = await jsonOf<{ isComplete: boolean }>(
          'recover',
          opening,
          '--store',
          second,
          '--yes',
        );
        assert.ok(isComplete);
        for (const [index, store] of [first, second].entries()) {
          const data = [join(directory, index === 0 ? 'data-a' : 'data-b')];
          const bootstrap = peers.flatMap((peer) => peer.addresses());
          peers.push(await createPeer({ config: { directory: store, data, ...loopback, bootstrap } }));
        }
        const goal = left.round + 3;
        while (peers.some((peer) => peer.status().round < goal)) await sleep(50, undefined, { signal });
        for (const peer of peers) await peer.stop();
        const verdict = await jsonOf<{ height: number; members: string[] }>('verify', '--store', second);
        assert.ok(verdict.height >= goal);
        assert.deepEqual(verdict.members, run.founders);
      },
    );
  });
