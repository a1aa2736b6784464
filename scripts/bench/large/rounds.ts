/**
 * The engine's side of rounds with four deltas: first beside a trainer that only perturbs θ, then as an observer of the
 * same blocks. The other three deltas are encoded noise. Linux only.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  blobChunkBytes,
  type Cid,
  cidOf,
  createLayout,
  digestOfCid,
  exampleRun,
  formatFor,
  nameBlob,
  nameChunks,
  type PeerId,
  parseRunConfig,
  peerIdOf,
  publicKeyOf,
  type RunConfig,
  runDigest,
  runIdOf,
  vectorBytes,
} from '@murmuration/base';
import type { ExecutionInput } from '@murmuration/delta';
import {
  deltaBytesMax,
  deltaLimits,
  encodeShard,
  indexDelta,
  joinShards,
  shardLength,
} from '@murmuration/delta';
import { createEngine, type Engine, type EngineInit } from '@murmuration/engine';
import { gpt, parametersOf, writeModel } from '@murmuration/graph';
import { saveFile, sha256 } from '@murmuration/system';
import { noise } from './noise.ts';

export interface RoundFigures {
  readonly parameters: number;
  readonly equalRoots: boolean;
  readonly roundCpuSeconds: number;
  readonly observerCpuSeconds: number;
  readonly trainerWaitsSeconds: number;
  /** Peak resident memory beyond `baseBytes`. */
  readonly observerBytesPerParameter: number;
  readonly peerBytesPerParameter: number;
  readonly onDiskPeakGB: number;
  readonly writtenMBPerRound: number;
}

interface Block {
  readonly execution: ExecutionInput;
  readonly blobs: ReadonlyMap<Cid, Uint8Array>;
  readonly tensors?: Cid;
}

/** The first one warms up, and is not counted. */
const rounds = 4;
const baseBytes = 400e6;
const width = 2_048;
const context = 128;
const settings = { k: 64, bits: 1 } as const;
const peerOf = (index: number): PeerId => peerIdOf(new Uint8Array(32).fill(index));
const blockAt = (height: number): Cid => cidOf(Uint8Array.of(height), 'dag-cbor');

/** Tiles of `length` values in all. */
function* tiled(tile: Float32Array, length: number): Generator<Float32Array> {
  for (let start = 0; start < length; start += tile.length) yield tile.subarray(0, length - start);
}

function prepare(directory: string, wanted: number): Omit<EngineInit, 'data' | 'directory'> {
  const layers = Math.max(1, Math.round(wanted / (12 * width ** 2)));
  const model = gpt({ vocabulary: 260, context, width, layers, heads: 16 });
  const [graph, { length }] = [writeModel(model), createLayout(parametersOf(model))];
  const initial = join(directory, 'initial');
  const pieces = Array.from(tiled(noise(blobChunkBytes / 4, 0, 0.03), length), (values) =>
    vectorBytes(values),
  );
  saveFile(initial, pieces, { isFlushed: false });
  const config = {
    ...exampleRun,
    model: { graph: nameBlob(graph).cid, bytes: graph.length },
    data: { kind: 'text', tokenizer: 'bytes', context } as const,
    initial: {
      tensors: nameChunks({ size: 4 * length, chunks: pieces.map(sha256) }).cid,
      parameters: length,
    },
    delta: { ...exampleRun.delta, ...settings, blobBytesMax: deltaBytesMax(length, settings) },
    founders: [peerOf(1)],
  };
  const run = parseRunConfig({ ...config, protocol: formatFor(config) });
  return { run, runId: runIdOf(run), self: peerOf(1), graph, threads: 1, niceness: 0, weights: { initial } };
}

function foreignDelta(run: RunConfig, author: PeerId, base: Cid, seed: number) {
  const values = noise(shardLength, seed, 1e-3);
  const full = encodeShard(values, settings, 0);
  const { parameters } = run.initial;
  const shards = Array.from(tiled(values, parameters), (shard) =>
    shard.length === shardLength ? full : encodeShard(shard, settings, 0),
  );
  const header = { runDigest: runDigest(runIdOf(run)), base: digestOfCid(base), author: publicKeyOf(author) };
  const bytes = joinShards(shards, parameters, header, settings);
  return { author, bytes, blob: nameBlob(bytes, sha256).cid, norm: indexDelta(bytes, deltaLimits(run)).norm };
}

/** What an engine does with a block that becomes final after the next one. Returns the name of θ. */
async function follow(engine: Engine, { execution, blobs }: Block, own: readonly Cid[] = []): Promise<Cid> {
  for (const input of execution.inputs) {
    const verdict = await engine.validate(blobs.get(input.blob) as Uint8Array, input);
    if (!verdict.valid) throw new Error(verdict.reason);
  }
  const tensors = await engine.execute(execution, blobs);
  await engine.apply(blockAt(execution.height), execution, blobs, own);
  await engine.settle(execution.parent);
  return tensors;
}

/** All threads of a process, so far. */
function usageOf({ pid }: Engine): { readonly cpu: number; readonly written: number; readonly peak: number } {
  const read = (name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');
  const [user, system] = read('stat')
    .replace(/^.*\) /s, '')
    .split(' ')
    .slice(11, 13)
    .map(Number) as [number, number];
  const written = Number(/^write_bytes: (\d+)/m.exec(read('io'))?.[1]);
  return {
    cpu: (user + system) / 100,
    written,
    peak: 1_024 * Number(/^VmHWM:\s+(\d+)/m.exec(read('status'))?.[1]),
  };
}

async function measure(init: EngineInit, round: (engine: Engine, height: number) => Promise<void>) {
  const engine = await createEngine(init);
  try {
    await engine.open(blockAt(0));
    await round(engine, 1);
    const before = usageOf(engine);
    for (let height = 2; height <= rounds; height++) await round(engine, height);
    const { cpu, written, peak } = usageOf(engine);
    return {
      cpu: (cpu - before.cpu) / (rounds - 1),
      written: (written - before.written) / (rounds - 1),
      peak,
    };
  } finally {
    // Closing would write a checkpoint that nobody reads.
    process.kill(engine.pid, 'SIGKILL');
    await engine.close().catch(() => undefined);
  }
}

export async function measureRounds(directory: string, wanted: number): Promise<RoundFigures> {
  mkdirSync(directory, { recursive: true });
  const init = prepare(directory, wanted);
  const { run, self } = init;
  const { parameters } = run.initial;
  const text = join(directory, 'text.txt');
  writeFileSync(text, Array.from({ length: 8_000 }, (_, line) => `This is line ${line}.`).join('\n'));
  const script = fileURLToPath(new URL('./perturbing-trainer.ts', import.meta.url));
  const trainer = { command: [process.execPath, ...process.execArgv, script] };
  const foreign = Array.from({ length: rounds }, (_, round) =>
    [2, 3, 4].map((index) => foreignDelta(run, peerOf(index), blockAt(round), 10 * round + index)),
  );
  const blocks: Block[] = [];

  // As in a session: an order up to the delta, and another one while the block is certified.
  const peer = await measure(
    { ...init, directory: join(directory, 'peer'), data: [text], trainer },
    async (engine, height) => {
      const parent = blockAt(height - 1);
      await engine.train({ steps: 2, round: height - 1 });
      const encoding = engine.encode({ base: parent, baseHeight: height - 1 });
      const overlap = engine.train({ steps: 3, round: height - 1 });
      const own = await encoding;
      const deltas = [{ ...own, author: self }, ...(foreign[height - 1] ?? [])];
      const inputs = deltas.map(({ author, blob, norm }) => ({
        author,
        blob,
        norm,
        base: parent,
        clip: 1,
        weight: 1,
      }));
      const block = {
        execution: { parent, height, inputs, kappa: 1, outerStep: 1 },
        blobs: new Map(deltas.map(({ blob, bytes }) => [blob, bytes])),
      };
      blocks.push({ ...block, tensors: await follow(engine, block, [own.blob]) });
      await overlap;
    },
  );
  const waits = readFileSync(join(directory, 'peer', 'trainer', 'waits'), 'utf8')
    .trim()
    .split('\n')
    .map(Number);

  let equalRoots = true;
  const observe = async (engine: Engine, height: number): Promise<void> => {
    const block = blocks[height - 1] as Block;
    if ((await follow(engine, block)) !== block.tensors) equalRoots = false;
  };
  const observer = await measure({ ...init, directory: join(directory, 'observer'), data: [] }, observe);
  const onDisk = await measure(
    { ...init, directory: join(directory, 'on-disk'), data: [], memoryMaxBytes: 1e9 },
    observe,
  );
  return {
    parameters,
    equalRoots,
    roundCpuSeconds: peer.cpu,
    observerCpuSeconds: observer.cpu,
    trainerWaitsSeconds: waits.slice(2).reduce((sum, seconds) => sum + seconds, 0) / (rounds - 1),
    observerBytesPerParameter: (observer.peak - baseBytes) / parameters,
    peerBytesPerParameter: (peer.peak - baseBytes) / parameters,
    onDiskPeakGB: onDisk.peak / 1e9,
    writtenMBPerRound: peer.written / 1e6,
  };
}
