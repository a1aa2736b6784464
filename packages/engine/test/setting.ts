/** Runs, keys, folders and texts that the engine's tests share. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import {
  type Cid,
  cidOf,
  exampleRun,
  nameBlob,
  type PeerId,
  parseRunConfig,
  peerIdOf,
  type RunConfig,
  type RunConfigInput,
  runIdOf,
} from '@murmuration/base';
import {
  type GptConfig,
  gpt,
  initializeParameters,
  type Model,
  parametersOf,
  writeModel,
} from '@murmuration/onnx';
import type { EncodedDelta, ExecutionInput } from '@murmuration/parameters';
import { createChildEngine } from '../src/child/create-child-engine.ts';
import { flushFile } from '../src/disk/whole-files.ts';
import type { Engine, EngineInit, TrainingTrouble } from '../src/engine.ts';
import { createEngine } from '../src/index.ts';
import type { EngineCall, EngineCalls } from '../src/process/messages.ts';
import { createSchedule } from '../src/process/schedule.ts';
import type { PrivateRandomness } from '../src/training/private/secret-random.ts';

export const french: string = fileURLToPath(new URL('./fixtures/french.txt', import.meta.url));

/** The peer whose key is 32 times this byte. */
export const peer = (byte: number): PeerId => peerIdOf(new Uint8Array(32).fill(byte));

/** A block's name, for tests that need no block. */
export const block = (name: string): Cid => cidOf(new TextEncoder().encode(name), 'dag-cbor');
export const genesis: Cid = block('genesis');

export interface Setting {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly graph: Uint8Array;
}

/** A run around a training model whose first parameters the seed draws. */
export function settingOf(model: Model, changes: Partial<RunConfigInput> = {}, seed = 'seed'): Setting {
  const graph = writeModel(model);
  const initial = initializeParameters(parametersOf(model), seed);
  const run = parseRunConfig({
    ...exampleRun,
    name: 'engine test',
    model: { graph: nameBlob(graph).cid, bytes: graph.length },
    initial: {
      seed: 'seed',
      tensors: nameBlob(new Uint8Array(initial.buffer)).cid,
      parameters: initial.length,
    },
    delta: { ...exampleRun.delta, blobBytesMax: 65_536 },
    founders: [peer(1), peer(2)],
    ...changes,
  });
  return { run, runId: runIdOf(run), graph };
}

/** A run of a transformer of about 30,000 parameters, eight samples of 32 bytes a step. */
export function createSetting(
  changes: {
    readonly model?: Partial<GptConfig>;
    readonly seed?: string;
    readonly run?: Partial<RunConfigInput>;
  } = {},
): Setting {
  const model = gpt({ vocabulary: 260, context: 32, width: 32, layers: 2, heads: 2, ...changes.model });
  return settingOf(model, changes.run, changes.seed);
}

/** A process that has ended may stay in the list until somebody asks how. */
export const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
};

/** A folder that is removed after the test. */
export function temporaryFolder(test: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-engine-'));
  test.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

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
  const engine = await createChildEngine(init, schedule, () => undefined, tell, undefined, randomness);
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
