/** Our side of a measurement: a run of one peer around a model, in the engine's child process. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Cid,
  cidOf,
  createRandom,
  exampleRun,
  nameBlob,
  parseRunConfig,
  peerIdOf,
  runIdOf,
  vectorBytes,
} from '@murmuration/base';
import { initializeParameters, parametersOf, writeModel } from '@murmuration/graph';
import { trainerCommand } from '@murmuration/trainer';
import type { Engine } from '../../../../packages/engine/src/engine.ts';
import { createEngine } from '../../../../packages/engine/src/index.ts';
import { modelOf, type Size } from './sizes.ts';

function writeRandomText(path: string): string {
  const random = createRandom('bench');
  const line = (): string => Array.from({ length: 60 }, () => random.below(36).toString(36)).join('');
  writeFileSync(path, Array.from({ length: 8_000 }, line).join('\n'));
  return path;
}

/** Values as the engine reads them, and the name that a run knows them by. */
function writeValues(path: string, bytes: Uint8Array): { readonly path: string; readonly cid: Cid } {
  writeFileSync(path, bytes);
  return { path, cid: nameBlob(bytes).cid };
}

/** An engine that has been opened, and the folder that goes with it. */
export interface EngineRun {
  /** Mean milliseconds of so many steps, as the caller waits for them. */
  train(steps: number): Promise<number>;
  /**
   * The same of a peer's round: a delta is made of the last one's steps, and a block of it, while the engine trains on.
   */
  round(steps: number): Promise<number>;
  close(): Promise<void>;
}

export async function startEngine(size: Size, threads: number): Promise<EngineRun> {
  const model = modelOf(size);
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-bench-'));
  const graph = writeModel(model);
  const parameters = initializeParameters(parametersOf(model), 'bench');
  const initial = writeValues(join(folder, 'initial.bin'), vectorBytes(parameters));
  const self = peerIdOf(new Uint8Array(32).fill(1));
  const { seed: _, ...unseeded } = exampleRun.initial;
  const run = parseRunConfig({
    ...exampleRun,
    name: 'bench',
    model: { graph: nameBlob(graph).cid, bytes: graph.length },
    data: { kind: 'text', tokenizer: 'bytes', context: size.used },
    batch: size.batch,
    initial: { ...unseeded, tensors: initial.cid, parameters: parameters.length },
    inner: { ...exampleRun.inner, learningRate: 1e-3 },
    founders: [self],
  });
  const engine: Engine = await createEngine({
    run,
    runId: runIdOf(run),
    self,
    graph,
    threads,
    niceness: 0,
    trainer: trainerCommand({ program: ['torch'] }),
    weights: { initial: initial.path },
    directory: join(folder, 'engine'),
    data: [writeRandomText(join(folder, 'text.txt'))],
  });
  const blockAt = (height: number): Cid => cidOf(new TextEncoder().encode(`block ${height}`), 'dag-cbor');
  await engine.open(blockAt(0));
  let height = 0;
  let hasTrained = false;

  async function certify(): Promise<void> {
    const parent = blockAt(height);
    const { bytes, blob, norm } = await engine.encode({ base: parent, baseHeight: height });
    height += 1;
    const inputs = [{ author: self, base: parent, blob, norm, clip: 1, weight: 1 }];
    const execution = { parent, height, inputs, kappa: 0, outerStep: 1 };
    const blobs = new Map([[blob, bytes]]);
    await engine.execute(execution, blobs);
    await engine.apply(blockAt(height), execution, blobs, [blob]);
    await engine.settle(blockAt(height));
  }

  return {
    async train(steps) {
      const startedMs = performance.now();
      await engine.train({ steps, round: 0 });
      return (performance.now() - startedMs) / steps;
    },
    async round(steps) {
      const startedMs = performance.now();
      const training = engine.train({ steps, round: 0 });
      if (hasTrained) await certify();
      hasTrained = true;
      await training;
      return (performance.now() - startedMs) / steps;
    },
    async close() {
      await engine.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
