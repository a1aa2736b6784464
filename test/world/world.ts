/**
 * An operating system for production code, in one thread and in virtual time. A world has machines, and a machine has
 * processes. Inside a process, Node's timers, randomness, sockets and child processes are simulated. Files are real.
 * Spawning `murmur`, as `runMurmur` does, starts the command in the world.
 */
import { existsSync, mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GiB, hour } from '@murmuration/base';
import { type Program, simulateChildren } from './children.ts';
import { simulateDisk } from './disk.ts';
import { Machine } from './machine.ts';
import { outsideProcesses } from './process.ts';
import { simulateRandomness } from './randomness.ts';
import { SystemCalls } from './system-calls.ts';
import { simulateTcp } from './tcp.ts';
import { simulateThreadPool } from './thread-pool.ts';
import { Timeline } from './timeline.ts';
import { simulateTimers } from './timers.ts';

export interface WorldInit {
  readonly seed?: string;
  /** The duration of a micro-batch. A longer one means fewer rounds in a wait, and so a cheaper test. */
  readonly gradientMs?: number;
  /** What `spawn` can start, by name. */
  readonly programs?: Readonly<Record<string, Program>>;
  /** In virtual time. */
  readonly timeoutMs?: number;
}

export interface World {
  readonly timeline: Timeline;
  /** It is removed at the end. */
  readonly folder: string;
  machine(name: string): Machine;
  wait(ms: number): Promise<void>;
  /** Ends the world, as an uncaught error in any process does. */
  fail(error: unknown): void;
}

function fastFolder(): string {
  const { bavail = 0, bsize = 0 } = existsSync('/dev/shm') ? statfsSync('/dev/shm') : {};
  return mkdtempSync(join(bavail * bsize > GiB ? '/dev/shm' : tmpdir(), 'murmuration-world-'));
}

/** Worlds take turns: after an uncaught error, `node:test` starts the next test while a world is still ending. */
let lastWorld: Promise<unknown> = Promise.resolve();

/** Runs `story` as a process on a machine of its own, and then kills all processes. */
export function inWorld<Result>(
  story: (world: World) => Promise<Result>,
  init: WorldInit = {},
): Promise<Result> {
  const result = lastWorld.then(() => outsideProcesses(() => runWorld(story, init)));
  lastWorld = result.catch(() => undefined);
  return result;
}

async function runWorld<Result>(story: (world: World) => Promise<Result>, init: WorldInit): Promise<Result> {
  const { seed = '', gradientMs = 500, programs = {}, timeoutMs = hour } = init;
  const [timeline, calls, machines] = [new Timeline(), new SystemCalls(), new Map<string, Machine>()];
  let outcome: { readonly value: Result } | { readonly error: unknown } | undefined;
  const world: World = {
    timeline,
    folder: fastFolder(),
    machine(name) {
      if (!machines.has(name)) machines.set(name, new Machine(world, name));
      return machines.get(name) as Machine;
    },
    wait: (ms) => new Promise((resolve) => timeline.after(ms, resolve)),
    fail(error) {
      outcome ??= { error };
    },
  };
  const folderBefore = process.cwd();
  process.on('unhandledRejection', world.fail).on('uncaughtException', world.fail);
  try {
    simulateChildren(calls, programs, gradientMs);
    simulateTimers(calls);
    simulateDisk(calls);
    simulateTcp(calls);
    simulateThreadPool(calls);
    const discardOldNumbers = simulateRandomness(calls, seed);
    syncBuiltinESMExports();
    timeline.after(timeoutMs, () =>
      world.fail(new Error(`The story has not ended after ${timeoutMs} virtual ms.`)),
    );
    const tell = async (): Promise<void> => {
      discardOldNumbers();
      const value = await story(world);
      outcome ??= { value };
    };
    world.machine('story').spawn().run(tell).catch(world.fail);
    await timeline.runUntil(() => outcome !== undefined);
    if (outcome && 'value' in outcome) return outcome.value;
    throw outcome?.error;
  } finally {
    for (const machine of machines.values()) machine.crash();
    timeline.clear();
    calls.restore();
    process.chdir(folderBefore);
    process.off('unhandledRejection', world.fail).off('uncaughtException', world.fail);
    rmSync(world.folder, { recursive: true, force: true });
  }
}
