import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { textModel } from '@murmuration/peer';
import { type FoundedRun, formatRunLink, found } from '@murmuration/run';
import { murmur } from '../packages/cli/test/murmur-process.ts';
import { Internet } from './harness/internet/internet.ts';
import type { NodeState } from './harness/internet/node.ts';
import { whyNoNamespaces } from './harness/lan/lan.ts';

const reason = whyNoNamespaces();
if (reason) console.log(`skipping murmur doctor on a small internet: ${reason}`);

const script = fileURLToPath(new URL('harness/internet/node.ts', import.meta.url));

interface Answer {
  readonly code: number;
  readonly text: string;
}

describe('murmur doctor on a small internet', { skip: reason ?? false, concurrency: false }, () => {
  const folder = mkdtempSync(join(tmpdir(), 'murmur-doctor-'));
  const directory = join(folder, 'founder');
  let internet: Internet;
  let other: ChildProcess | undefined;
  let run: FoundedRun;
  let link = '';

  const start = (host: string, args: readonly string[]): ChildProcess => {
    const [command = '', ...launch] = internet.launcher(host);
    return spawn(command, [...launch, process.execPath, ...args], { stdio: ['ignore', 'pipe', 'inherit'] });
  };
  const doctor = (host: string, ...options: string[]): Promise<Answer> => {
    const [command = '', ...launch] = internet.launcher(host);
    const args = [
      ...launch,
      process.execPath,
      murmur,
      'doctor',
      '--no-mdns',
      '--store',
      directory,
      ...options,
    ];
    return new Promise((resolve) => {
      const child = execFile(command, args, (_, stdout, stderr) =>
        resolve({ code: child.exitCode ?? -1, text: stdout + stderr }),
      );
    });
  };

  before(async () => {
    const model = textModel({ vocabulary: 260, context: 16, width: 8, layers: 1, heads: 1 });
    run = await found({ directory, name: 'small', model, batch: 1 });
    internet = await Internet.create({
      routers: [{ name: 'flat', ipv4: '82.2.3.4' }],
      hosts: [
        { name: 'university', ipv4: '45.33.1.1' },
        { name: 'hospital', ipv4: '130.60.1.1' },
        { name: 'home', behind: 'flat' },
      ],
    });
    other = start('university', [
      '--conditions=murmuration-source',
      script,
      '1',
      JSON.stringify({ runId: run.runId }),
    ]);
    const [line] = await once(createInterface({ input: other.stdout as NodeJS.ReadableStream }), 'line');
    const { peer } = JSON.parse(String(line)) as NodeState;
    link = formatRunLink({ runId: run.runId, peers: [`/ip4/45.33.1.1/tcp/4150/p2p/${peer}`] });
  });
  after(async () => {
    other?.kill();
    await internet?.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  test('says on a public host that others can reach the peer, and where', async () => {
    const { code, text } = await doctor('hospital', '--link', link);
    assert.match(text, /^ok +reach +this peer is reachable at \/ip4\/130\.60\.1\.1\/tcp\/\d+$/m);
    assert.match(text, /^ok +peers +connected to 1 peer of the run$/m);
    assert.equal(code, 0, text);
  });

  test('says behind a router that maps no ports what to forward', async () => {
    const { code, text } = await doctor('home', '--link', link);
    assert.match(text, /^poor +reach +this peer is not reachable, probably because of NAT/m);
    assert.match(text, /port forwarding on your router.*: TCP port 4150 to 192\.168\.1\.20/);
    assert.equal(code, 0, text);
  });

  test('leaves the folder as it was', async () => {
    const files = ['key', 'ledger.sqlite', 'mark'].map((name) => join(directory, name));
    const read = (): string[] => files.map((file) => readFileSync(file, 'base64'));
    const before = read();
    assert.equal((await doctor('hospital', '--link', link)).code, 0);
    assert.deepEqual(read(), before);
  });

  test('says that nobody answers, address by address, and fails', async () => {
    const nobody = formatRunLink({ runId: run.runId, peers: ['/ip4/130.60.1.1/tcp/4150'] });
    const { code, text } = await doctor('home', '--link', nobody);
    assert.match(text, /^BAD +peers +no peer of the run answers/m);
    assert.match(text, /- \/ip4\/130\.60\.1\.1\/tcp\/4150: connection refused/);
    assert.equal(code, 1, text);
  });
});
