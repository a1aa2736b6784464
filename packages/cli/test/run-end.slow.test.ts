import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe } from 'node:test';
import { virtualTest } from '../../../test/virtual-test.ts';
import { exitOf, isKind, lineOf, runMurmur, startMurmur } from './murmur-process.ts';

interface Ended {
  readonly round: number;
  readonly stateRoot: string;
}

describe('after the end of a run', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-end-'));
  const folder = (name: string): string => join(directory, name);
  const text = folder('text.txt');
  writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
  const sizes = [
    ...['--steps', '2', '--batch', '2', '--context', '32', '--width', '32', '--layers', '1', '--heads', '2'],
    ...['--grace', '1', '--view-timeout', '2'],
  ];
  const here = ['--data', text, '--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1'];
  const start = (...args: string[]): ChildProcess => {
    const serves = args.includes('--until-end') ? [] : ['--no-until-end'];
    return startMurmur([...args, ...serves, ...here, '--json']);
  };
  const endOf = async (child: ChildProcess, round: number): Promise<Ended> =>
    (await lineOf(child, (line) => isKind('ended')(line) && line.round === round)) as unknown as Ended;
  after(() => {
    rmSync(directory, { recursive: true, force: true });
  });

  virtualTest('who slept gets the last state, founders let the run go on, and Ctrl-C ends well', async () => {
    const [early, sleeper] = [folder('early'), folder('sleeper')];
    const { peer } = JSON.parse((await runMurmur('id', '--store', sleeper, '--json')).stdout) as {
      peer: string;
    };
    const init = await runMurmur('init', '--store', early, '--rounds', '4', ...sizes, '--json');
    assert.equal(init.code, 0, init.stderr);
    const { link } = JSON.parse(init.stdout) as { link: string };
    const first = start('start', '--store', early);
    const { addresses } = (await lineOf(first, isKind('listening'))) as { addresses: string[] };
    const ended = await endOf(first, 4);

    const late = start('join', `${link}&peer=${addresses[0]}`, '--store', sleeper, '--until-end');
    const closes = exitOf(late);
    const caughtUp = await endOf(late, 4);
    assert.equal(caughtUp.stateRoot, ended.stateRoot);

    const refused = await runMurmur('extend', '--store', sleeper, '--rounds', '9');
    assert.equal(refused.code, 2);
    assert.match(refused.stderr, new RegExp(`Only a founder can change the end .* belongs to ${peer}`));
    const tooEarly = await runMurmur('extend', '--store', early, '--rounds', '5');
    assert.match(tooEarly.stderr, /must be 7 or later, got \d+\. Round 4 is already certified/);

    assert.equal((await closes).code, 0, 'it ends by itself');
    const goesOn = endOf(first, 9);
    const extended = await runMurmur('extend', '--store', early, '--rounds', '9');
    assert.equal(extended.code, 0, extended.stderr);
    assert.match(extended.stdout, /the run resumes and ends at round 9 instead of 4/);
    assert.match(extended.stdout, /the running peer sends the change to the other peers/);
    assert.match(extended.stdout, /from round 4 on the learning rate stays at its floor, 10.0 % of its peak/);
    const last = await goesOn;
    const back = start('start', '--store', sleeper);
    assert.equal((await endOf(back, 9)).stateRoot, last.stateRoot, 'it slept through rounds 5 to 9');
    for (const child of [back, first]) {
      const exit = new Promise((resolve) => child.once('exit', (...how) => resolve(how)));
      child.kill('SIGINT');
      assert.deepEqual(await exit, [0, null]);
    }

    const best = await runMurmur('best', '--store', early, '--json');
    const found = JSON.parse(best.stdout) as { best: { round: number }; state: { path: string } };
    assert.ok(found.best.round >= 1 && existsSync(found.state.path), best.stdout);
    const table = await runMurmur('best', '--store', early);
    assert.match(table.stdout, /^round +validation loss\n/);
    assert.match(table.stdout, new RegExp(`^ *${found.best.round} +\\d\\.\\d+ bits/byte +best$`, 'm'));
    const log = await runMurmur('log', '--store', early, '--from', '5', '--to', '5');
    assert.match(log.stdout, /as a founder, set the last round to 9/);
    const verified = await runMurmur('verify', '--store', early);
    assert.equal(verified.code, 0, verified.stdout + verified.stderr);
    assert.match(verified.stdout, /all 9 blocks are valid/);
    const status = await runMurmur('status', '--store', early);
    assert.match(status.stdout, /round +9 of 9, certified/);
    assert.match(status.stdout, /validation +\d\.\d+ bits\/byte after round \d/);
  });

  virtualTest('best says so where nothing was measured', async () => {
    const fresh = folder('fresh');
    await runMurmur('init', '--store', fresh, ...sizes);
    const { code, stderr } = await runMurmur('best', '--store', fresh);
    assert.equal(code, 1);
    assert.match(stderr, /has no validation loss yet/);
  });
});
