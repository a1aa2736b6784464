/** Child processes. An engine runs its production code on both sides of the channel. */
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import { basename } from 'node:path';
import { PassThrough } from 'node:stream';
import { deserialize, serialize } from 'node:v8';
import { murmur } from '../../packages/cli/test/murmur-process.ts';
import { serveParent } from '../../packages/engine/src/child/serve-parent.ts';
import { runtime } from '../../packages/training/src/runtime/load-runtime.ts';
import { runCommand, simulateGlobals } from './command.ts';
import type { Process } from './process.ts';
import { systemError } from './socket.ts';
import type { SystemCalls } from './system-calls.ts';

/** It receives what it would find in `process`. */
export type Program = (process: NodeJS.Process) => void;

const sender =
  (from: Process, to: Process, receiver: EventEmitter) =>
  (message: unknown, onSent?: () => void): void => {
    const bytes = serialize(message);
    to.deliver(1, () => receiver.emit('message', deserialize(bytes)));
    if (onSent) from.after(0, onSent);
  };

interface ChildInit {
  readonly env?: object;
  readonly cwd?: string;
}

/** `program` is a function, or the arguments of Node for `murmur`. */
function startChild(
  parent: Process,
  program: Program | string[],
  { env, cwd }: ChildInit = {},
): EventEmitter {
  const child = parent.machine.spawn();
  const [inside, outside] = [new EventEmitter(), new EventEmitter()];
  const streams = { stdout: new PassThrough(), stderr: new PassThrough() };
  Object.assign(child.env, env ?? parent.env);
  child.folder = cwd ?? parent.folder;
  Object.assign(inside, {
    connected: true,
    env: child.env,
    send: sender(child, parent, outside),
    exit: (code: number) => child.kill(code),
  });
  parent.resources.set(child, () => child.kill());
  child.resources.set(parent, () =>
    parent.deliver(1, () => {
      const end = typeof child.end === 'number' ? [child.end, null] : [null, child.end];
      for (const stream of Object.values(streams)) stream.end();
      for (const event of ['exit', 'close']) outside.emit(event, ...end);
    }),
  );
  child.deliver(0, () => {
    if (typeof program === 'function') program(inside as NodeJS.Process);
    else
      void runCommand(child, program, (name, chunk) => parent.deliver(0, () => streams[name].write(chunk)));
  });
  parent.deliver(0, () => outside.emit('spawn'));
  return Object.assign(outside, streams, {
    pid: child.pid,
    connected: true,
    send: sender(parent, child, inside),
    kill(signal?: string) {
      Object.assign(outside, { killed: true });
      child.signal(signal);
    },
  });
}

function notSimulated(name: string): never {
  throw new Error(`The program ${name} is not simulated.`);
}

/** `gradientMs` is the only cost of computing: the time of one micro-batch. */
export function simulateChildren(
  calls: SystemCalls,
  programs: Readonly<Record<string, Program>>,
  gradientMs: number,
): void {
  calls.replace(
    childProcess,
    'fork',
    (caller) => (path) =>
      startChild(caller, basename(path) === 'child.ts' ? serveParent : notSimulated(path)),
  );
  calls.replace(childProcess, 'spawn', (caller) => (name, words, options) => {
    const command = name === process.execPath && words.includes(murmur) && words.slice(words.indexOf(murmur));
    return startChild(caller, command || (programs[name] ?? notSimulated(name)), options);
  });
  simulateGlobals(calls);
  calls.replace(runtime().InferenceSession, 'create', (caller, real) => async (...inputs) => {
    const session = await real(...inputs);
    const run = session.run.bind(session);
    const outputs = session.outputNames;
    const hasGradients =
      outputs.includes('engine.noTensor') && outputs.length > 2 && !outputs.includes('logits');
    const delayMs = hasGradients ? gradientMs : 1;
    session.run = (...feeds: unknown[]) =>
      new Promise<void>((resolve) => caller.after(delayMs, resolve)).then(() => run(...feeds));
    // It may have been released already.
    caller.resources.set(session, () => session.release().catch(() => undefined));
    return session;
  });
  calls.replaceValue(process, 'pid', ({ pid }) => pid);
  calls.replaceValue(process, 'env', ({ env }) => env);
  calls.replace(process, 'kill', ({ machine }) => (pid, signal) => {
    const target = machine.processes.get(Math.abs(pid));
    if (!target) throw systemError('ESRCH');
    if (signal !== 0) target.signal(signal);
    return true;
  });
  calls.replace(
    process,
    'once',
    (_, real) => (event, listener) => (event === 'exit' ? process : real(event, listener)),
  );
  calls.replace(
    fs,
    'readdirSync',
    (_, real) => (path, options) => (/^\/(proc|sys)\b/.test(path) ? [] : real(path, options)),
  );
  calls.replace(os, 'setPriority', () => () => undefined);
  calls.replace(
    os,
    'tmpdir',
    ({ env }) =>
      () =>
        env.TMPDIR,
  );
  calls.replace(
    os,
    'homedir',
    ({ env, machine }) =>
      () =>
        env.HOME ?? machine.home,
  );
}
