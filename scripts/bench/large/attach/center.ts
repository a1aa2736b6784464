/** A center: a peer on its gateway, and jobs that run `loop.py`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Friend, onLoopback, until } from '../../friend.ts';
import { jsonLines, newest } from '../../json-output.ts';

export interface Step {
  readonly step: number;
  /** Seconds in `peer.step`. */
  readonly waited: number;
  /** Of the step itself. */
  readonly seconds: number;
  readonly saves: boolean;
  /** The rank's parameters. */
  readonly held: number;
}

const loopLines = readFileSync(join(import.meta.dirname, 'loop.py'), 'utf8').split('\n');
const plainLines = loopLines.filter((line) => !line.endsWith('  # attached'));
export const linesChanged: number = loopLines.length - plainLines.length;

export const peerWords: readonly string[] = ['--on-battery', '--no-until-end', '--json', ...onLoopback];
export const oneThread = {
  OMP_NUM_THREADS: '1',
  OMP_WAIT_POLICY: 'PASSIVE',
  GLOO_SOCKET_IFNAME: 'lo',
} as const;

export const launcherOf = (ranks: number): string[] =>
  ranks === 1
    ? ['python3']
    : ['python3', '-m', 'torch.distributed.run', '--standalone', `--nproc-per-node=${ranks}`];

export class Center extends Friend {
  #job: ChildProcess | undefined;

  async open(words: readonly string[]): Promise<void> {
    this.start([...words, '--trainer', 'attach:jobs', ...peerWords]);
    await until(() => newest(this, 'opened'));
  }

  /** Resolves when the job has ended. Unless `isAttached`, it runs the loop without Murmuration's lines. */
  async runJob(words: readonly string[], ranks: number = 1, isAttached: boolean = true): Promise<void> {
    writeFileSync(join(this.directory, 'loop.py'), (isAttached ? loopLines : plainLines).join('\n'));
    const attached = isAttached && {
      MURMURATION_ATTACH: 'jobs',
      PYTHONPATH: (await this.run(['trainer'])).trim(),
    };
    const [python = '', ...launcher] = launcherOf(ranks);
    const env = { ...process.env, ...oneThread, ...attached };
    this.#job = spawn(python, [...launcher, 'loop.py', ...words], { cwd: this.directory, env });
    const errors = this.#job.stderr?.toArray();
    const [code] = await once(this.#job, 'close');
    if (code) throw new Error(`a job ended with code ${code}:\n${(await errors)?.join('').slice(-4_000)}`);
  }

  endJob(signal: NodeJS.Signals): void {
    this.#job?.kill(signal);
  }

  steps(rank: number = 0): Step[] {
    const file = join(this.directory, `steps-${rank}`);
    return existsSync(file) ? jsonLines(readFileSync(file, 'utf8')) : [];
  }

  override stop(): Promise<void> {
    this.endJob('SIGTERM');
    return super.stop();
  }
}
