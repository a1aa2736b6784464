/** Another program's HTTP server, on a loopback port that it chooses. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** A server that hangs in its shutdown must not hang the test. */
const shutdownMs = 10_000;

export interface LocalServer {
  /** Host and port. */
  readonly address: string;
  // biome-ignore lint/suspicious/noExplicitAny: the JSON of another program
  post(path: string, body: object): Promise<any>;
  /** What it has printed so far. */
  log(): string;
  stop(): Promise<void>;
}

/** @param ready Matches the line of its log from which on it answers, and captures the address. */
export async function startServer(
  [program, ...words]: readonly [string, ...string[]],
  ready: RegExp,
  env: NodeJS.ProcessEnv = process.env,
): Promise<LocalServer> {
  const child = spawn(program, words, { env, stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'exit');
  let log = '';
  const address = await new Promise<string>((resolve, reject) => {
    child.stderr.on('data', (data: Buffer) => {
      log += data.toString();
      const [, found] = ready.exec(log) ?? [];
      if (found) resolve(found);
    });
    ended.then(() => reject(new Error(`${program} ended:\n${log.slice(-3_000)}`)), reject);
  });
  return {
    address,
    log: () => log,
    async post(path, body) {
      const response = await fetch(`http://${address}${path}`, {
        method: 'POST',
        body: JSON.stringify(body),
      });
      const text = await response.text();
      assert.ok(response.ok, `${text}\n${log.slice(-3_000)}`);
      return JSON.parse(text);
    },
    async stop() {
      child.kill();
      const timer = setTimeout(() => child.kill('SIGKILL'), shutdownMs);
      await ended;
      clearTimeout(timer);
    },
  };
}
