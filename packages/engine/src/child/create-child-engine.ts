import type { ReadingProgress } from '@murmuration/datasets';
import { sha256 } from '@murmuration/files';
import { DeltaReader } from '@murmuration/parameters';
import { GenerativeReplay } from '@murmuration/replay';
import {
  openRun,
  type PrivateRandomness,
  prepareTrainer,
  type Schedule,
  type TrainingTrouble,
  type TrainProgress,
} from '@murmuration/training';
import { hasGenerativeReplay } from '@murmuration/training/internal';
import {
  type CheckpointKind,
  type Checkpoints,
  foreignCheckpoints,
  openCheckpoints,
} from '../disk/checkpoint.ts';
import type { CheckpointReport, ChildInit } from '../process/messages.ts';
import { placeVectors } from '../shards/place-vectors.ts';
import { type ServedEngine, serveEngine } from './child-engine.ts';

/** Reads graph and data and makes the training program. Throws `EngineError` as `createEngine` says. */
export async function createChildEngine(
  init: ChildInit & { onDeviceCall?(timeoutMs: number | undefined): void },
  schedule: Schedule,
  report: (progress: TrainProgress) => void,
  tell: (trouble: TrainingTrouble) => void = () => undefined,
  onReading?: (progress: ReadingProgress) => void,
  randomness?: PrivateRandomness,
  onCheckpoint: (report: CheckpointReport) => void = () => undefined,
): Promise<ServedEngine> {
  const { run, runId } = init;
  const own = await openRun(init, tell, onReading);
  const generative = hasGenerativeReplay(init)
    ? new GenerativeReplay(init, own, { schedule, tell })
    : undefined;
  const opened = { ...own, ...(generative && { data: generative.data, hasSpareRows: true }) };
  const { averages } = opened.runModel;
  const place = await placeVectors(init, init.data.length > 0);
  const filesOf = (kind: CheckpointKind): Checkpoints =>
    init.reads ? foreignCheckpoints(init.reads, runId, kind) : openCheckpoints(init.directory, runId, kind);
  return serveEngine({
    ...opened,
    ...(await prepareTrainer(init, { ...opened, ...place }, tell, randomness)),
    ...place,
    generative,
    init,
    schedule,
    report,
    tell,
    reader: new DeltaReader({ run, runId, averages }, { hash: sha256, random: Math.random }),
    checkpoints: filesOf('checkpoint'),
    lastDeltas: filesOf('last-delta'),
    onCheckpoint,
  });
}
