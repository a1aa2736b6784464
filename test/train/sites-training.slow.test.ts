import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { storedTranscripts } from '@murmuration/peer';
import { peerOf, readSent, stallIn } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from '../../packages/cli/test/murmur-process.ts';
import { until } from '../until.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder } from './local-peer.ts';
import { writeSiteTable } from './site-tables.ts';

const local = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --threads 1 --json';

function transcriptsIn(directory: string) {
  using store = openStore({ directory, readOnly: true });
  return storedTranscripts(store);
}

function startIn(t: TestContext, command: string) {
  const child = startMurmur(`${command} ${local}`.split(' '));
  const exit = exitOf(child);
  const kill = () => {
    child.kill('SIGKILL');
    return exit;
  };
  t.after(kill);
  return { exit, kill, next: (kind: string) => lineOf(child, isKind(kind)) };
}

const waitsFor = (site: string) =>
  until(`the hub waits for ${site}`, async () => {
    const stall = await stallIn('hub');
    return stall?.kind === 'sites-missing' && stall.peers.join() === peerOf(site);
  });

virtualTest(
  'three sites that reach only a hub finish their sums after a crash and a restore, and never on changed data',
  async (t) => {
    enterFolder(t);
    const start = (command: string) => startIn(t, command);
    for (const name of ['a', 'b', 'c', 'example']) writeSiteTable(name);
    writeFileSync('sites.txt', ['a', 'b', 'c'].map((name) => `${peerOf(name)} # ${name}\r\n`).join(''));
    writeFileSync('hub.txt', peerOf('hub'));

    const hub = start('train --store hub --observer --schema example.csv --label outcome --sites sites.txt');
    const { link } = await hub.next('link');
    const join = (name: string) =>
      start(`join ${link} --store ${name} --data ${name}.csv --sites sites.txt --allow hub.txt`);
    const [a, c] = [join('a'), join('c')];
    await waitsFor('b');
    for (const command of [['status'], ['doctor', '--no-mdns']])
      assert.match(
        (await runMurmur(...command, '--store', 'hub')).stdout,
        new RegExp(`site\\s+${peerOf('b')}`),
      );
    assert.equal((await runMurmur('backup', 'c.murmur', '--store', 'c')).code, 0);

    const b = join('b');
    await hub.next('summed');
    await Promise.all([a.kill(), c.kill()]);
    const restarted = start('start --store a');
    assert.equal((await runMurmur('restore', 'c.murmur', '--store', 'restored')).code, 0);
    writeSiteTable('c', 199);
    for (const store of ['c', 'restored']) {
      const { code, stdout, stderr } = await start(`start --store ${store}`).exit;
      assert.equal(code, 1);
      assert.match(stdout + stderr, /c\.csv have changed during this run/);
    }

    writeSiteTable('c');
    for (const { exit } of [start('start --store restored'), restarted, b, hub]) {
      const { code, stdout, stderr } = await exit;
      assert.equal(code, 0, stderr + stdout.slice(-1_000));
      assert.match(stdout, /"kind":"summed".*"complete":true/);
    }
    const { length } = transcriptsIn('hub');
    assert.ok(length > 3);
    for (const store of ['a', 'b', 'restored']) assert.equal(transcriptsIn(store).length, length);
    const sentBy = (directory: string, wanted: string) =>
      readSent({ directory }).lines.filter(({ kind }) => kind === wanted);
    assert.ok(sentBy('b', 'masked').length + sentBy('b', 'sum').length >= length);
    assert.deepEqual(sentBy('hub', 'masked'), []);
    assert.ok(sentBy('hub', 'sum').length > 0);
  },
);

virtualTest(
  'a plan without training survives a crash and a restore without its file, and its peers exit by themselves',
  async (t) => {
    enterFolder(t);
    const start = (command: string) => startIn(t, command);
    for (const name of ['a', 'b', 'c', 'example']) writeSiteTable(name, name === 'b' ? 3 : 200);
    writeFileSync('sites.txt', ['a', 'b', 'c'].map(peerOf).join('\n'));
    writeFileSync(
      'plan.toml',
      'models = [{ name = "crude", covariates = ["age"] }, { name = "adjusted", covariates = ["age", "weight"] }]',
    );
    const agreed = '--sites sites.txt --plan plan.toml';
    const hub = start(`train --store hub --observer --schema example.csv --label outcome ${agreed}`);
    const { link } = await hub.next('link');
    const join = (name: string) => start(`join ${link} --store ${name} --data ${name}.csv ${agreed}`);
    const [a, c] = [join('a'), join('c')];
    await waitsFor('b');
    assert.equal((await runMurmur('backup', 'c.murmur', '--store', 'c')).code, 0);

    const b = join('b');
    await hub.next('summed');
    await Promise.all([a.kill(), c.kill()]);
    rmSync('plan.toml');
    assert.equal((await runMurmur('restore', 'c.murmur', '--store', 'restored')).code, 0);
    for (const { exit } of [start('start --store a'), start('start --store restored'), b, hub]) {
      const { code, stdout, stderr } = await exit;
      assert.equal(code, 0, stderr + stdout.slice(-1_000));
      assert.match(stdout, /"kind":"summed".*"complete":true/);
      assert.doesNotMatch(stdout, /"kind":"(contributed|certified)"/);
    }

    const finished = start('start --store a');
    for (const [command, succeeds, text] of [
      ['status', true, /exact sums: complete/],
      ['verify', true, /sums/],
      ['export model.onnx', false, /No model was trained/],
      ['predict --data b.csv', false, /No model was trained/],
      ['eval --data b.csv', false, /No model was trained/],
      ['extend --rounds 9', false, /trains no model/],
    ] as const) {
      const { code, stdout, stderr } = await runMurmur(...command.split(' '), '--store', 'b');
      assert.match((stdout + stderr).replace(/\s+/g, ' '), text);
      assert.equal(code === 0, succeeds, command);
    }
    assert.equal((await finished.exit).code, 0);
  },
);
