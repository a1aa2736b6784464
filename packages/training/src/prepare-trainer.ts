import { EngineError, MiB, peerSeedsOf } from '@murmuration/base';
import { sizeInputs } from '@murmuration/datasets';
import type { Head, ShardRunner, Vector } from '@murmuration/delta';
import { recipeWarnings } from '@murmuration/recipe';
import { machineMemory } from '@murmuration/system';
import { spareRowsMin } from './defaults.ts';
import { rememberedDevice } from './device/remembered-device.ts';
import { firstParameters } from './graph/first-weights.ts';
import { factsOf, recipeIn } from './graph/recipe-facts.ts';
import type { OpenedRun } from './open-run.ts';
import { createOptimizer, type OptimizerMemory, withoutState } from './optimizers/optimizer.ts';
import { createLearnerByUnits, type LearnerWithLots } from './private/create-private-learner.ts';
import { openProtection, type Protection, warnOfMiscount } from './private/protection.ts';
import type { PrivateRandomness } from './private/secret-random.ts';
import { createLayerProgram } from './probe/layer-program.ts';
import { RecordReader } from './probe/records.ts';
import { deviceFailure } from './runtime/device-error.ts';
import type { DeviceChoice } from './runtime/devices.ts';
import type { TrainerParts, TrainingState } from './served/trainer-parts.ts';
import { createCommonMoments } from './steps/common-moments.ts';
import { createLearner, type LearnerInit } from './steps/create-learner.ts';
import { createKl } from './steps/kl.ts';
import { createHostLearner } from './steps/learner.ts';
import { partedRun, type StepParts, waysToStep } from './steps/step-parts.ts';
import { SummedSteps } from './steps/summed-steps.ts';
import { openJobFolder } from './trainer/attached-training.ts';
import { openTrainer } from './trainer/open-trainer.ts';
import { unitsByTrainer } from './trainer/trainer-unit-program.ts';
import type { TrainingInit } from './training-init.ts';
import type { TrainingTrouble } from './trouble.ts';

/** What makes the steps, before there are parameters. */
export interface PreparedTrainer
  extends Omit<TrainerParts, 'init' | 'runModel' | 'data' | 'reader' | 'schedule' | 'report' | 'tell'> {
  readonly device: DeviceChoice;
  /** An engine that does not train gets θ_local and optimizer state only to keep those of its checkpoint. */
  memoryFor(
    hasOptimizerState: boolean,
  ): Pick<TrainingState, 'optimizer' | 'moments'> & Pick<Head, 'local' | 'borrower'>;
}

const megabytes = (bytes: number): number => Math.ceil(bytes / 1e6);

/** Without data there is none of it. */
interface MadeLearner extends Partial<LearnerWithLots>, Pick<TrainerParts, 'kl' | 'summed'> {
  readonly optimizer?: OptimizerMemory;
  readonly stepParts?: StepParts;
}

/**
 * Parameters, gradient, two moments, θ and the residual, and what a delta and a measurement take for a while: measured
 * with 13 million parameters. Private steps take one more, in which the parameters stay as they were at a lot's start.
 * KL regularization takes two more: θ₀ and its gradient.
 */
const vectorsTouched = 9;
/** What a runtime takes for the smallest step. */
const runtimeBytes: number = 48 * MiB;

/** What is left for a step of what the process may take, once it has read its data. */
const stepMemoryOf = (
  { memoryMaxBytes, privacy, run }: TrainingInit,
  parameters: number,
  { unloadedBytes }: OpenedRun['frozen'],
): number | undefined =>
  memoryMaxBytes === undefined
    ? undefined
    : memoryMaxBytes -
      process.memoryUsage.rss() -
      unloadedBytes -
      runtimeBytes -
      4 * (vectorsTouched + (privacy ? 1 : 0) + (run.fineTuning ? 2 : 0)) * parameters;

/** Throws `EngineError` `too-much-memory`, with what the process would need at least. */
async function firstThatFits(
  ways: readonly StepParts[],
  make: (way: StepParts) => Promise<MadeLearner>,
  { data, memoryMaxBytes }: TrainingInit,
): Promise<MadeLearner> {
  if (data.length === 0) return {};
  let last: EngineError | undefined;
  for (const way of ways)
    try {
      return await make(way);
    } catch (error) {
      if (!(error instanceof EngineError) || error.code !== 'too-much-memory') throw error;
      last = error;
    }
  if (last && memoryMaxBytes === undefined) throw last;
  const missing = last ? Number(last.facts.bytes) - Number(last.facts.bytesMax) : 0;
  const allowed = memoryMaxBytes ?? machineMemory().bytes;
  const bytes = allowed + missing;
  throw new EngineError(
    missing > 0
      ? `Not enough memory to train: a training step needs ${megabytes(bytes)} MB, but the engine is limited ` +
          `to ${megabytes(allowed)} MB.`
      : "Not enough memory to train: even the smallest training step exceeds the engine's limit of " +
          `${megabytes(allowed)} MB.`,
    { code: 'too-much-memory', bytes, bytesMax: allowed },
  );
}

/** Starts the external trainer, opens the privacy budget, and makes the largest step that fits in memory. */
export async function prepareTrainer(
  init: TrainingInit & Pick<LearnerInit, 'device' | 'onDeviceCall'>,
  opened: OpenedRun & { readonly runner: ShardRunner; allocate?(): Vector; readonly hasSpareRows?: boolean },
  tell: (trouble: TrainingTrouble) => void,
  randomness?: PrivateRandomness,
): Promise<PreparedTrainer> {
  const { run, threads, privacy } = init;
  const { runModel, packed, frozen, data, tokenizer, hasSpareRows, allocate } = opened;
  const { declarations, layout, inputs } = runModel;
  const { sampleShapes } = data;
  const recipe = recipeIn(init, { runModel, data });
  for (const problem of sampleShapes
    ? recipeWarnings(run, init, factsOf(runModel.model, data.report?.training?.study))
    : [])
    tell({ kind: 'recipe-warning', count: 1, problem });
  const { warmupSteps } = recipe.schedule;
  // First, so that a refused trainer costs no budget.
  const trainer =
    init.trainer && sampleShapes && (await openTrainer(init.trainer, { ...opened, init, tell }));
  const jobs = init.jobFolder ? openJobFolder(init.jobFolder, init.self, runModel) : undefined;
  const stepsElsewhere = privacy ? undefined : trainer;
  let protection: Protection | undefined;
  try {
    const units = data.units?.();
    protection = privacy && units && openProtection({ ...init, privacy, units, randomness });
  } catch (error) {
    await trainer?.close();
    throw error;
  }
  if (protection) warnOfMiscount(protection.state(), tell);
  const { probe } = run;
  const records =
    probe &&
    sampleShapes &&
    new RecordReader({
      runModel,
      frozen,
      data,
      threads,
      probe,
      leftOut: protection?.budget.leftOut,
      areReused: probe.adapters.length === 0 && !protection && !trainer,
      initial: () => firstParameters(init, runModel),
    });
  const stepBytesMax = stepMemoryOf(init, layout.length, frozen);
  const isOnDevice = init.device.name !== 'cpu';
  const isTimed = isOnDevice && rememberedDevice(init)?.name === init.device.name;
  const make = async (stepParts: StepParts): Promise<MadeLearner> => {
    const { batch, inner } = partedRun(run, stepParts);
    // A lot of units takes any number of micro-batches.
    const accumulate = protection ? Math.max(2, inner.accumulate) : inner.accumulate;
    const optimizer = createOptimizer({
      declarations,
      layout,
      inner: { ...inner, accumulate },
      threads,
      warmupSteps,
    });
    if (!sampleShapes || (probe && protection)) return { optimizer };
    if (probe && records?.areReused) {
      const program = createLayerProgram({
        probe,
        records,
        optimizer,
        batch,
        seed: peerSeedsOf(init).samples,
      });
      return { optimizer, learner: createHostLearner(program, optimizer), stepParts };
    }
    const parts = {
      inner,
      runModel,
      frozen,
      optimizer,
      threads,
      noiseSeed: `${peerSeedsOf(init).steps}/noise`,
      checkpointActivations: stepParts.checkpointActivations,
      stepBytesMax,
      device: init.device,
      onDeviceCall: init.onDeviceCall,
    };
    // Empty rows cost a packed model nothing.
    const hasSpare = hasSpareRows && packed && packed.ignored !== -1 && stepParts.parts === 1;
    const sizes = sizeInputs(
      inputs,
      batch + (hasSpare ? Math.max(spareRowsMin, batch >> 1) : 0),
      sampleShapes,
    );
    const { onDevice, ...placed } = protection
      ? await createLearnerByUnits({
          ...parts,
          packed,
          protection,
          tokenizer,
          trainer: trainer && unitsByTrainer(trainer),
          batch,
          sampleShapes,
        })
      : await createLearner({ ...parts, packed, sizes, isTimed, recipe });
    const kl = packed && createKl(init, { ...parts, packed, sizes, tokenizer, onDevice }, recipe.replay);
    const summed = run.sites && new SummedSteps(run, placed.learner, optimizer);
    return { ...placed, learner: summed?.learner ?? placed.learner, summed, kl, optimizer, stepParts };
  };
  const recomputes = init.checkpointActivations || frozen.isLarge;
  const ways = sampleShapes ? waysToStep(runModel, run, recomputes, protection !== undefined) : [];
  const made = stepsElsewhere
    ? { optimizer: stepsElsewhere.memory }
    : await firstThatFits(ways.slice(init.waysPassed), make, init).catch((error: unknown) => {
        throw isOnDevice ? deviceFailure(error) : error;
      });
  const { optimizer, ...placed }: MadeLearner = made;
  return {
    ...placed,
    recipe,
    trainer,
    device: placed.device ?? init.device,
    protection,
    records,
    jobs,
    memoryFor(hasState) {
      const full =
        optimizer ??
        (hasState && !jobs
          ? createOptimizer({ declarations, layout, inner: run.inner, threads })
          : undefined);
      // Shared second moments are collected also before the first step, and written only after it.
      const kept = stepsElsewhere?.moments ?? full ?? { step: 0, states: { second: new Float32Array() } };
      return {
        optimizer: full ?? withoutState(),
        local: stepsElsewhere?.local.vector ?? (jobs ? allocate?.() : full?.parameters),
        borrower: stepsElsewhere?.local,
        moments: createCommonMoments(run, kept, runModel.moments),
      };
    },
  };
}
