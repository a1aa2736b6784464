/** A user's folder with a privacy ledger of its own, and the commands typed in it. */

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { on } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { exitOf, murmur } from '../../packages/cli/test/murmur-process.ts';
import { flagOf } from '../../packages/run/src/create/settings.ts';
import { seed } from '../seed.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { inWorld } from '../world/world.ts';

const peerOptions = '--listen /ip4/127.0.0.1/tcp/0 --no-mdns --on-battery --threads 1';

/** Of each kind's data, which every start reads again. It leaves too many conversations for study material. */
export const dataShare = 0.3;

export const commandOf = ({ part, model = '', ...settings }) =>
  [
    part ? 'part found' : 'train',
    model,
    ...Object.entries(settings).map(([key, value]) => `${flagOf(key)} ${value}`),
  ].join(' ');

export function createSite(t: TestContext) {
  const running = new Set<ChildProcess>();
  const killAll = () => {
    for (const child of running) child.kill('SIGKILL');
    running.clear();
  };
  t.afterEach(killAll);
  t.after(killAll);
  const folder = temporaryFolder(t);

  /** In a process group of its own, so that a signal reaches peer and engine at once. */
  function type(line: string) {
    const env = { ...process.env, MURMUR_PRIVACY_LEDGER: join(folder, 'ledger') };
    const child = spawn(process.execPath, [murmur, ...line.split(/ +/), '--json'], {
      cwd: folder,
      env,
      detached: true,
    });
    running.add(child);
    return child;
  }

  function startPeer(line: string) {
    const child = type(`${line} ${peerOptions}`);
    const exit = exitOf(child);
    const lines = on(createInterface({ input: child.stdout }), 'line', { close: ['close'] });
    /** Resolves with the next event of a kind, and rejects with the peer's error if it exits first. */
    async function next(kind: string) {
      for (;;) {
        const { done, value } = await lines.next();
        if (done) assert.fail((await exit).stderr.replace(/\s+/g, ' '));
        const event = JSON.parse(value[0]);
        if (event.kind === kind) return event;
      }
    }
    const signal = (name: NodeJS.Signals) => process.kill(-child.pid, name);
    return {
      next,
      signal,
      exit,
      async train(rounds: number) {
        for (let round = 0; round < rounds; round++) await next('contributed');
        await next('certified');
      },
      async stop() {
        signal('SIGTERM');
        const { code, stderr } = await exit;
        assert.equal(code, 0, stderr);
      },
    };
  }

  async function run(line: string) {
    const { code, stdout, stderr } = await exitOf(type(line));
    assert.equal(code, 0, stderr.replace(/\s+/g, ' '));
    return JSON.parse(stdout);
  }
  return { folder, startPeer, run };
}

/** Runs a story in the simulated world, or on real processes. */
export const play = (isReal: boolean, story: () => Promise<void>): Promise<void> =>
  isReal ? story() : inWorld(story, { seed: `${seed}`, gradientMs: 1_000 });
