/** One friend: a directory of its own, and the commands that are typed there. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { outsideEnvironment } from '../install-package.ts';

const pollMs = 100;

export const onLoopback: readonly string[] = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns'];

/** Waits until `look` returns a value. */
export async function until<Value>(look: () => Value | undefined): Promise<Value> {
  for (;;) {
    const value = look();
    if (value !== undefined) return value;
    await sleep(pollMs);
  }
}

/** Peers are detached, and would outlive an interrupted benchmark. Returns the function that stops them at its end. */
export function stopOnInterrupt(friends: readonly Friend[]): () => Promise<void> {
  const interrupt = (): void => void stop().then(() => process.exit(1));
  async function stop(): Promise<void> {
    await Promise.all(friends.map((friend) => friend.stop()));
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  return stop;
}

export class Friend {
  readonly #murmur: readonly string[];
  readonly #options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv };
  readonly #log: string | undefined;
  #child: ChildProcess | undefined;
  #output = '';

  /** `murmur`: the words that start the command. `log`: a file for its peer's output. */
  constructor(murmur: readonly string[], directory: string, log?: string) {
    mkdirSync(directory, { recursive: true });
    this.#murmur = murmur;
    this.#log = log;
    this.#options = { cwd: directory, env: outsideEnvironment() };
  }

  get directory(): string {
    return this.#options.cwd;
  }

  /** What its peer has printed. */
  get output(): string {
    return this.#output;
  }

  /** The same for whoever waits for more. Throws once the peer has ended. */
  get outputSoFar(): string {
    const code = this.#child?.exitCode ?? null;
    if (code !== null) throw new Error(`a peer ended with code ${code}:\n${this.#output}`);
    return this.#output;
  }

  get link(): string | undefined {
    return /^(murmur1\w+)\n/m.exec(this.outputSoFar)?.[1];
  }

  /** The round after which its peer has converged, unless it has resumed since. */
  get convergedAfter(): number | undefined {
    const round = [...this.outputSoFar.matchAll(/converged after round (\d+)|training resumes/g)].at(-1)?.[1];
    return round === undefined ? undefined : Number(round);
  }

  /** The same, or the last round of a run of fixed length. */
  get lastRound(): number | undefined {
    const round = /the run is over: round (\d+)/.exec(this.output)?.[1];
    return round === undefined ? this.convergedAfter : Number(round);
  }

  /** Starts its peer. */
  start(words: readonly string[]): void {
    const [program = '', ...first] = this.#murmur;
    const child = spawn(program, [...first, ...words], { ...this.#options, detached: true });
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.#output += text;
        if (this.#log) appendFileSync(this.#log, text);
      });
    this.#child = child;
  }

  async run(words: readonly string[]): Promise<string> {
    const [program = '', ...first] = this.#murmur;
    return (await promisify(execFile)(program, [...first, ...words], this.#options)).stdout;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get hasEnded(): boolean {
    return (this.#child?.exitCode ?? this.#child?.signalCode ?? null) !== null;
  }

  /** Waits for its peer to exit. Throws unless it succeeds. */
  async ended(): Promise<void> {
    const code = await until(() => this.#child?.exitCode ?? this.#child?.signalCode ?? undefined);
    if (code !== 0) throw new Error(`a peer ended with code ${code}:\n${this.#output}`);
  }

  async stop(signal: NodeJS.Signals = 'SIGINT'): Promise<void> {
    if (this.#child && this.#signal(signal)) await once(this.#child, 'exit');
  }

  /** To all of its processes, as a terminal does. Returns whether they still run. */
  #signal(signal: NodeJS.Signals): boolean {
    const child = this.#child;
    if (!child?.pid || child.exitCode !== null || child.signalCode !== null) return false;
    return process.kill(-child.pid, signal);
  }
}
