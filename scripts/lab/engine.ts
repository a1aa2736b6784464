/** A production engine in this process, whose steps repeat exactly. */

import type { DeltaReader, EncodedDelta, PooledDelta } from '@murmuration/delta';
import type { EngineInit, EngineState } from '@murmuration/engine';
import { loadRuntime, type OpenedRun, openRun, type TrainingTrouble } from '@murmuration/training';
import type { ServedEngine } from '../../packages/engine/src/child/child-engine.ts';
import { createChildEngine } from '../../packages/engine/src/child/create-child-engine.ts';
import { blockAt } from './ledger.ts';
import { seededRandomness } from './seeded-privacy.ts';
import { workClock } from './work-clock.ts';

/** Replaces parts of the model or the data before an engine uses them. */
export type Adapt = (opened: OpenedRun, init: EngineInit) => OpenedRun | Promise<OpenedRun>;

export interface LabEngine {
  readonly init: EngineInit;
  /** Before `Adapt`. */
  readonly opened: OpenedRun;
  readonly engine: ServedEngine;
  /** At genesis. */
  readonly state: EngineState;
}

/** Those of the newest engine. The next one shares them if its run has the same. */
let shared: { readonly name: string; readonly frozen: OpenedRun['frozen'] } | undefined;

type Tell = (trouble: TrainingTrouble) => void;

export async function openEngine(
  init: EngineInit,
  tell: Tell,
  adapt: Adapt = (opened) => opened,
): Promise<LabEngine> {
  await loadRuntime();
  const own = await openRun(init, tell);
  const name = JSON.stringify(init.run.model);
  if (shared?.name !== name) shared = { name, frozen: own.frozen };
  const opened = { ...own, frozen: shared.frozen };
  return { init, opened, ...(await startEngine(init, { opened: await adapt(opened, init), tell })) };
}

/** On a model and data that are open already. */
export async function startEngine(
  init: EngineInit,
  components: { readonly opened: OpenedRun; readonly tell: Tell; readonly reader?: DeltaReader },
): Promise<Pick<LabEngine, 'engine' | 'state'>> {
  const { run, runId, self, privacy } = init;
  const { data } = components.opened;
  const { tokens = 1, samples = 1 } = data.report?.training ?? {};
  const engine = await createChildEngine(
    {
      ...init,
      device: { wish: 'cpu', name: 'cpu', reason: 'as requested' },
      // Too little for any checkpoint.
      dailyWrites: 1,
      // The noise of a count has no seed.
      privacy: privacy && { ...privacy, declaredUnits: privacy.declaredUnits ?? data.units?.()?.count },
    },
    {
      ...workClock((run.batch * tokens) / samples),
      ...components,
      randomness: seededRandomness(`${runId} ${self}`),
    },
  );
  return { engine, state: await engine.open(blockAt(0)) };
}

/** Encodes a delta without waiting for the disk. */
export async function encode(engine: ServedEngine, pool?: readonly PooledDelta[]): Promise<EncodedDelta> {
  const { block, height } = engine.trainingState().head.position;
  const delta = await engine.encode({ base: block, baseHeight: height, ...(pool && { pool }) });
  engine.flushed(engine.takeUnflushed() as string);
  return delta;
}
