/** The guide's commands for two nodes, as written. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { murmur } from '../packages/cli/test/murmur-process.ts';
import { Processes } from './harness/namespaces.ts';
import { type ClusterNode, createTwoNodes, downloadForNodes } from './harness/two-nodes.ts';
import { blocksIn } from './installed/user.ts';
import { torchPython } from './torch-python.ts';
import { until } from './until.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmur-nodes-'));
const processes = new Processes();
const networks: string[] = [];

/** Ranks are in process groups of their own, but in the network namespace that this test has made. */
after(async () => {
  for (const id of readdirSync('/proc').map(Number).filter(Boolean))
    try {
      if (networks.includes(readlinkSync(`/proc/${id}/ns/net`))) process.kill(id, 'SIGKILL');
    } catch {
      // It has ended.
    }
  await processes.end();
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

const type = ({ prefix: [program, ...words] }: ClusterNode, script: string): string =>
  execFileSync(program, [...words, 'bash', '-ec', script], {
    encoding: 'utf8',
    stdio: 'pipe',
    timeout: 300_000,
  });

function terminal({ prefix: [program, ...words] }: ClusterNode, shell: readonly string[]) {
  const child = spawn(program, [...words, 'bash', ...shell], { stdio: ['ignore', 'pipe', 'pipe'] });
  const opened = { child, output: '' };
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => {
      opened.output += text;
      child.emit('printed');
    });
  return opened;
}

const skip = torchPython.skip || downloadForNodes(folder);

test('two nodes pass the self-test and train', { skip, timeout: 1_200_000 }, async ({ signal }) => {
  const [install = '', onSecond = '', onFirst = ''] = blocksIn(
    'docs/guides/gpus-and-clusters.md',
    'Multi-node training',
  );
  const programs = join(folder, 'bin');
  mkdirSync(programs);
  writeFileSync(join(programs, 'murmur'), `#!/bin/sh\nexec ${process.execPath} ${murmur} "$@"\n`, {
    mode: 0o755,
  });
  const { node1, node2 } = await createTwoNodes(folder, programs, processes);
  const made = [node1, node2].map((node) => type(node, 'readlink /proc/self/ns/net').trim());
  assert.ok(!made.includes(readlinkSync('/proc/self/ns/net')));
  networks.push(...made);
  cpSync(new URL('../docs/concepts', import.meta.url), join(node1.home, 'texts'), { recursive: true });
  type(node1, 'murmur init --store my-peer --width 32 --layers 2 --heads 2 --context 32 --steps 2');

  const installed = type(node1, install);
  for (const name of ['torch', 'onnx', 'transformers'])
    assert.match(installed, RegExp(`satisfied: ${name}>=`));
  const second = terminal(node2, ['-c', onSecond]);
  const first = terminal(node1, ['-ec', onFirst]);
  const certified = /\bcertified\b/;
  await Promise.race([
    new Promise((resolve) =>
      first.child.on('printed', () => certified.test(first.output) && resolve(undefined)),
    ),
    once(first.child, 'close'),
    once(signal, 'abort'),
  ]);
  const transcript = `node1:\n${first.output}\nnode2:\n${second.output}`;
  for (const line of [
    /node1: 2 × CPU, interface eth0/,
    /node2: 2 × CPU, interface eth0/,
    /ok +loss/,
    certified,
  ])
    assert.match(first.output, line, transcript);
  const status = () => type(node1, 'murmur status --store my-peer');
  await until(
    () => `the status names four ranks:\n${status()}`,
    () => /PyTorch .*4 × CPU/.test(status()),
  );
  console.log(transcript);
});
