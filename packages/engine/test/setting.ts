/** Runs, keys, folders and texts that the engine's tests share. */

import { readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Cid, PeerId } from '@murmuration/base';
import type { EncodedDelta, ExecutionInput } from '@murmuration/delta';
import { flushFile } from '@murmuration/system';
import type { PrivateRandomness, TrainingTrouble } from '@murmuration/training';
import { createSchedule } from '@murmuration/training';
import { peer, type Setting } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { createChildEngine } from '../src/child/create-child-engine.ts';
import type { Engine, EngineInit } from '../src/engine.ts';
import { createEngine } from '../src/index.ts';
import type { EngineCall, EngineCalls } from '../src/process/messages.ts';

export const french: string = fileURLToPath(new URL('./fixtures/french.txt', import.meta.url));

/** A process that has ended may stay in the list until somebody asks how. */
export const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
};

/** An engine in its own folder, closed after the test. */
export async function startEngine(
  test: TestContext,
  setting: Setting,
  changes: Partial<EngineInit> = {},
): Promise<Engine> {
  const engine = await createEngine({
    ...setting,
    self: peer(1),
    directory: changes.directory ?? temporaryFolder(test),
    data: [french],
    threads: 1,
    niceness: 0,
    ...changes,
  });
  test.after(() => engine.close().catch(() => undefined));
  return engine;
}

/**
 * The same engine without a process of its own, which takes most of the time of a short test. It keeps what `encode`
 * and `close` have saved, as one that is killed does.
 */
export async function startEngineHere(
  test: TestContext,
  setting: Setting,
  changes: Partial<Omit<EngineInit, 'device' | 'onExit' | 'onProgress' | 'onTrouble'>> = {},
  tell?: (trouble: TrainingTrouble) => void,
  randomness?: PrivateRandomness,
): Promise<EngineCalls> {
  const schedule = createSchedule();
  const init = {
    ...setting,
    self: peer(1),
    directory: changes.directory ?? temporaryFolder(test),
    data: [french],
    threads: 1,
    niceness: 0,
    ...changes,
    device: { wish: 'cpu', name: 'cpu', reason: 'as requested' },
  } as const;
  const engine = await createChildEngine(init, { schedule, tell, randomness });
  const serve = async (call: EngineCall, parameters: readonly unknown[]): Promise<unknown> => {
    const method = engine[call].bind(engine) as (...given: readonly unknown[]) => unknown;
    const value = method(...parameters);
    const unflushed = engine.takeUnflushed();
    if (unflushed !== undefined) {
      await flushFile(unflushed);
      engine.flushed(unflushed);
    }
    return value;
  };
  test.after(() => engine.pause());
  const answer = (call: EngineCall, parameters: readonly unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) =>
      schedule.serve(
        () => void serve(call, parameters).then(resolve, reject),
        () => engine.prepare(call),
      ),
    );
  return new Proxy({} as EngineCalls, {
    get: (_, name) =>
      name in engine ? (...parameters: unknown[]) => answer(name as EngineCall, parameters) : undefined,
  });
}

/** A block of these deltas, all at full weight, and their blobs. */
export function executionOf(
  parent: Cid,
  height: number,
  deltas: readonly { readonly author: PeerId; readonly delta: EncodedDelta; readonly clip?: number }[],
): { readonly execution: ExecutionInput; readonly blobs: Map<Cid, Uint8Array> } {
  const inputs = deltas
    .map(({ author, delta: { base, blob, norm, tokens }, clip = 1 }) => ({
      author,
      base,
      blob,
      norm,
      clip,
      weight: tokens,
    }))
    .sort((left, right) => (left.blob < right.blob ? -1 : 1));
  return {
    execution: { parent, height, inputs, kappa: 0, outerStep: 1 },
    blobs: new Map(deltas.map(({ delta }) => [delta.blob, delta.bytes])),
  };
}
