import type { ReadingProgress } from '@murmuration/datasets';
import { DeltaReader } from '@murmuration/delta';
import { sha256 } from '@murmuration/system';
import {
  GenerativeReplay,
  generativeReplayOf,
  type OpenedRun,
  openRun,
  type PrivateRandomness,
  prepareTrainer,
  type Schedule,
  type TrainingTrouble,
  type TrainProgress,
} from '@murmuration/training';
import {
  type CheckpointKind,
  type Checkpoints,
  foreignCheckpoints,
  openCheckpoints,
} from '../disk/checkpoint.ts';
import type { CheckpointReport, ChildInit } from '../process/messages.ts';
import { placeVectors } from '../shards/place-vectors.ts';
import { type ServedEngine, serveEngine } from './child-engine.ts';

interface ChildComponents {
  readonly schedule: Schedule;
  /** In place of `openRun`, so that the engines of one process can share their frozen weights. */
  readonly opened?: OpenedRun;
  readonly reader?: DeltaReader;
  readonly randomness?: PrivateRandomness | undefined;
  /** The clock of generative replay's time budget, in milliseconds. */
  now?(): number;
  report?(progress: TrainProgress): void;
  tell?(trouble: TrainingTrouble): void;
  onReading?(progress: ReadingProgress): void;
  onCheckpoint?(report: CheckpointReport): void;
}

const ignore = (): void => undefined;

/** Reads graph and data and makes the training program. Throws `EngineError` as `createEngine` says. */
export async function createChildEngine(
  init: ChildInit & { onDeviceCall?(timeoutMs: number | undefined): void },
  components: ChildComponents,
): Promise<ServedEngine> {
  const { run, runId } = init;
  const { schedule, randomness, report = ignore, tell = ignore, onCheckpoint = ignore } = components;
  const own = components.opened ?? (await openRun(init, tell, components.onReading));
  const rule = generativeReplayOf(init, own);
  const generative = rule && new GenerativeReplay(init, own, rule, { ...components, tell });
  const opened = { ...own, ...(generative && { data: generative.data, hasSpareRows: true }) };
  const { averages } = opened.runModel;
  const place = await placeVectors(init, init.data.length > 0 || init.jobFolder !== undefined);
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
    reader:
      components.reader ?? new DeltaReader({ run, runId, averages }, { hash: sha256, random: Math.random }),
    checkpoints: filesOf('checkpoint'),
    lastDeltas: filesOf('last-delta'),
    onCheckpoint,
  });
}
