/** A home folder with a privacy ledger, on which the command runs. */
import { spawn } from 'node:child_process';
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { PeerEvent } from '@murmuration/peer';
import type { NoisySteps } from '@murmuration/privacy';
import { type Exit, exitOf, murmur } from '../../packages/cli/test/murmur-process.ts';

export type Delta = Extract<PeerEvent, { kind: 'contributed' }>;

export interface Life extends Exit {
  /** Each is printed before it leaves. */
  readonly deltas: readonly Delta[];
  readonly isRefused: boolean;
}

export interface Until {
  readonly deltas: number;
  readonly signal: NodeJS.Signals;
}

const quiet = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1', '--on-battery', '--json'];

export class Machine {
  readonly home: string;

  constructor(home: string) {
    this.home = home;
    mkdirSync(join(home, 'bin'), { recursive: true });
    for (const name of ['systemctl', 'loginctl', 'launchctl'])
      writeFileSync(join(home, 'bin', name), '#!/bin/sh\n', { mode: 0o755 });
  }

  #spawn(words: readonly string[], isService: boolean) {
    const env = {
      ...process.env,
      HOME: this.home,
      PATH: `${join(this.home, 'bin')}${delimiter}${process.env.PATH}`,
      XDG_STATE_HOME: undefined,
      MURMUR_PRIVACY_LEDGER: isService ? undefined : join(this.home, 'ledger'),
    };
    return spawn(process.execPath, [murmur, ...words], { env, stdio: ['ignore', 'pipe', 'pipe'] });
  }

  run(...words: readonly string[]): Promise<Exit> {
    return exitOf(this.#spawn(words, false));
  }

  /** Also ends when the budget is spent. */
  async start(words: readonly string[], until: Until, isService = false): Promise<Life> {
    const child = this.#spawn(['start', ...words, ...quiet], isService);
    const deltas: Delta[] = [];
    createInterface({ input: child.stdout }).on('line', (line) => {
      const event = JSON.parse(line) as PeerEvent;
      if (event.kind === 'contributed') deltas.push(event);
      if (child.killed) return;
      if (deltas.length >= until.deltas) child.kill(until.signal);
      if (event.kind === 'rests' && event.reason === 'budget-spent') child.kill();
    });
    const exit = await exitOf(child);
    return { ...exit, deltas, isRefused: !child.killed && exit.code !== 0 };
  }

  /** Sampling rate and noise of the charges for training, by their names, in any folder below the home. */
  charges(): ReadonlyMap<string, Omit<NoisySteps, 'steps'>> {
    const lines = globSync(join(this.home, '*/engine/privacy/*/spent'))
      .flatMap((path) => readFileSync(path, 'utf8').split('\n'))
      .filter((line) => line.endsWith('}'))
      .map((line) => JSON.parse(line) as NoisySteps & { readonly name: string });
    return new Map(lines.filter(({ name }) => /-\d+$/.test(name)).map((line) => [line.name, line]));
  }
}
