import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, describe, test } from 'node:test';
import type { Diagnosis } from '@murmuration/run';
import { torchPython } from '../../../test/torch-python.ts';
import { runMurmur } from './murmur-process.ts';

describe('murmur doctor --trainer', { skip: torchPython.skip, timeout: 900_000 }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-doctor-'));
  const store = join(folder, 'no-run');
  after(() => rmSync(folder, { recursive: true, force: true }));

  const doctor = (launch: string, ...more: string[]) =>
    runMurmur('doctor', '--store', store, '--trainer', 'torch', '--launch', launch, ...more);

  /** Removes the trainer's output, which a failed test keeps. */
  async function failureWith(launch: string): Promise<string> {
    const { code, stdout } = await doctor(launch);
    const output = /The full output is in (.*)/.exec(stdout)?.[1] ?? '';
    assert.ok(existsSync(output), stdout);
    rmSync(dirname(output), { recursive: true });
    assert.equal(code, 1);
    return stdout;
  }

  test('tests all ranks without a run', async () => {
    const { code, stdout } = await doctor(
      `${torchPython.torchrun} --standalone --nproc-per-node 2`,
      '--json',
    );
    const { ranks, loss, training }: Diagnosis['trainer'] = JSON.parse(stdout).trainer;
    assert.equal(code, 0, stdout);
    assert.equal(ranks?.nodes[0]?.ranks, 2);
    assert.ok(ranks.allReduceBytesPerSecond);
    assert.deepEqual([loss?.verdict, training?.verdict], ['good', 'good']);
    assert.ok(training?.tokensPerSecond);
    assert.ok(!existsSync(store));
  });

  test('finds a kernel that computes wrong values', async () => {
    const faulty = join(folder, 'faulty.py');
    writeFileSync(
      faulty,
      `import sys, torch.nn.functional as F
attend = F.scaled_dot_product_attention
F.scaled_dot_product_attention = lambda *given, **named: attend(*given, **{**named, "is_causal": False})
from murmuration_trainer.__main__ import main
del sys.argv[1:3]
main()`,
    );
    const { code, stdout } = await doctor(`${torchPython.path} ${faulty}`);
    assert.match(stdout, /BAD +loss .*reference.*\n.*computes other values than onnxruntime/);
    assert.equal(code, 1);
  });

  test('names a wrong interface', async () => {
    const launch = `env GLOO_SOCKET_IFNAME=absent0 ${torchPython.torchrun} --standalone --nproc-per-node 2`;
    assert.match(
      await failureWith(launch),
      /BAD +trainer .*GLOO_SOCKET_IFNAME is absent0 on .*Unset it there/,
    );
  });

  test('finds that a node is missing', async () => {
    const launch = `${torchPython.torchrun} --nnodes 2 --node-rank 0 --master-addr 127.0.0.1 --master-port 0`;
    assert.match(await failureWith(launch), /BAD +trainer .*a node is probably missing\n.*--node-rank/);
  });

  test('refuses other programs, and a launcher without a trainer', async () => {
    for (const words of [
      ['--trainer', './ours'],
      ['--launch', 'torchrun'],
    ]) {
      const { code, stderr } = await runMurmur('doctor', ...words);
      assert.match(stderr, /Pass --trainer torch/);
      assert.equal(code, 2);
    }
  });
});
