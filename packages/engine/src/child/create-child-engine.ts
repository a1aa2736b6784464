import { classesOf } from '@murmuration/autodiff';
import { dataSettingsOf, EngineError, MiB } from '@murmuration/base';
import { contextIn } from '@murmuration/checkpoints';
import {
  openRunTokenizer,
  type ReadingProgress,
  readerOf,
  sizeInputs,
  valueRulesOf,
} from '@murmuration/datasets';
import { createInference } from '@murmuration/evaluator';
import { sha256 } from '@murmuration/files';
import { machineMemory } from '@murmuration/machine';
import { DeltaReader } from '@murmuration/parameters';
import type { PrivateRandomness, Schedule, TrainingTrouble, TrainProgress } from '@murmuration/training';
import {
  createCommonMoments,
  createLearner,
  createLearnerByUnits,
  createOptimizer,
  frozenWeights,
  type LearnerWithLots,
  type OpenedTrainer,
  type OptimizerMemory,
  openProtection,
  openTrainer,
  type Protection,
  packedModelOf,
  partedRun,
  readRunModel,
  type StepParts,
  unitsByTrainer,
  warnOfMiscount,
  waysToStep,
  withCountableTargets,
  withoutState,
} from '@murmuration/training';
import { foreignCheckpoints, openCheckpoints } from '../disk/checkpoint.ts';
import type { ChildInit } from '../process/messages.ts';
import { type ServedEngine, serveEngine } from './child-engine.ts';

const megabytes = (bytes: number): number => Math.ceil(bytes / 1e6);

/** Without data there is none of it. */
interface MadeLearner extends Partial<LearnerWithLots> {
  readonly optimizer?: OptimizerMemory;
  readonly stepParts?: StepParts;
}

/**
 * Parameters, gradient, two moments, θ and the residual, and what a delta and a measurement take for a while: measured
 * with 13 million parameters. Private steps take one more, in which the parameters stay as they were at a lot's start.
 */
const vectorsTouched = 9;
/** What a runtime takes for the smallest step. */
const runtimeBytes: number = 48 * MiB;

/** What is left for a step of what the process may take, once it has read its data. */
const stepMemoryOf = ({ memoryMaxBytes, privacy }: ChildInit, parameters: number): number | undefined =>
  memoryMaxBytes === undefined
    ? undefined
    : memoryMaxBytes -
      process.memoryUsage.rss() -
      runtimeBytes -
      4 * (vectorsTouched + (privacy ? 1 : 0)) * parameters;

/** Throws `EngineError` `too-much-memory`, with what the process would need at least. */
async function firstThatFits(
  ways: readonly StepParts[],
  make: (way: StepParts) => Promise<MadeLearner>,
  { data, memoryMaxBytes }: ChildInit,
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

/** What common moments are made of where a trainer has the optimizer. */
const momentsKept = ({ memory, moments }: OpenedTrainer): Pick<OptimizerMemory, 'step' | 'states'> => ({
  get step() {
    return moments?.areKnown ? memory.step : 0;
  },
  states: moments ? { second: moments.values } : {},
});

/** Reads graph and data and makes the training program. Throws `EngineError` as `createEngine` says. */
export async function createChildEngine(
  init: ChildInit,
  schedule: Schedule,
  report: (progress: TrainProgress) => void,
  tell: (trouble: TrainingTrouble) => void = () => undefined,
  onReading?: (progress: ReadingProgress) => void,
  randomness?: PrivateRandomness,
): Promise<ServedEngine> {
  const { run, runId, self, threads } = init;
  const { privacy, unit = privacy?.guarantee.unit } = init;
  const read = readRunModel(init.graph, run);
  const runModel = unit !== undefined && run.data.kind === 'text' ? withCountableTargets(read) : read;
  const { declarations, layout, inputs } = runModel;
  const { batch } = run;
  const tokenizer = openRunTokenizer(run.data, init.tokenizer);
  const data = await readerOf(run.data).read(
    {
      paths: init.data,
      ...dataSettingsOf(init),
      trainedOn: init.trainedOn,
      splitSeed: runId,
      batch,
      inputs,
      rules: valueRulesOf(runModel),
      tokenizer,
      directory: init.directory,
      ignored: classesOf(runModel.model)?.ignore,
      modelContext: contextIn(read.model),
      onReading,
      onMissing: (files) => tell({ kind: 'files-missing', count: files.length, first: files[0] ?? '' }),
      unit,
      onSkipped: (skipped) => tell({ kind: 'samples-skipped', ...skipped }),
    },
    run.data,
  );
  const frozen = frozenWeights(init, runModel);
  const packed = run.data.kind === 'text' ? packedModelOf(runModel, run.data.context) : undefined;
  const { sampleShapes } = data;
  // First, so that a refused trainer costs no budget.
  const trainer =
    init.trainer && sampleShapes && (await openTrainer(init.trainer, { init, runModel, frozen, data, tell }));
  const stepsElsewhere = privacy ? undefined : trainer;
  let protection: Protection | undefined;
  try {
    const units = data.units?.();
    protection =
      privacy && units && openProtection({ privacy, run, units, directory: init.directory, randomness });
  } catch (error) {
    await trainer?.close();
    throw error;
  }
  if (protection) warnOfMiscount(protection.state(), tell);
  const stepBytesMax = stepMemoryOf(init, layout.length);
  const make = async (stepParts: StepParts): Promise<MadeLearner> => {
    const { batch, inner } = partedRun(run, stepParts);
    // A lot of units takes any number of micro-batches.
    const accumulate = protection ? Math.max(2, inner.accumulate) : inner.accumulate;
    const optimizer = createOptimizer({ declarations, layout, inner: { ...inner, accumulate }, threads });
    if (!sampleShapes) return { optimizer };
    const parts = {
      inner,
      runModel,
      frozen,
      optimizer,
      threads,
      noiseSeed: `${runId}/${self}/noise`,
      checkpointActivations: stepParts.checkpointActivations,
      stepBytesMax,
      device: init.device,
    };
    const placed = protection
      ? await createLearnerByUnits({
          ...parts,
          protection,
          trainer: trainer && unitsByTrainer(trainer),
          batch,
          sampleShapes,
        })
      : await createLearner({
          ...parts,
          packed,
          sizes: sizeInputs(inputs, batch, sampleShapes),
        });
    return { ...placed, optimizer, stepParts };
  };
  const ways = sampleShapes
    ? waysToStep(runModel, run, init.checkpointActivations ?? false, protection !== undefined)
    : [];
  const made = stepsElsewhere
    ? { optimizer: stepsElsewhere.memory }
    : await firstThatFits(ways.slice(init.waysPassed), make, init);
  const { optimizer, ...placed }: MadeLearner = made;
  return serveEngine({
    init,
    runModel,
    data,
    ...placed,
    schedule,
    report,
    tell,
    trainer,
    device: placed.device ?? init.device,
    protection,
    inference: createInference({
      run,
      runModel,
      exported: read,
      packed,
      frozen,
      data,
      tokenizer,
      tokenizerPath: init.tokenizer,
      threads,
      schedule,
    }),
    reader: new DeltaReader(
      { run, runId, averages: runModel.averages },
      { hash: sha256, random: Math.random },
    ),
    memoryFor(hasState) {
      const full =
        optimizer ??
        (hasState ? createOptimizer({ declarations, layout, inner: run.inner, threads }) : undefined);
      // Shared second moments are collected also before the first step, and written only after it.
      const kept = stepsElsewhere
        ? momentsKept(stepsElsewhere)
        : (full ?? { step: 0, states: { second: new Float32Array() } });
      return {
        optimizer: full ?? withoutState(layout.length),
        moments: createCommonMoments(run, kept, runModel.moments),
      };
    },
    checkpoints: init.reads ? foreignCheckpoints(init.reads, runId) : openCheckpoints(init.directory, runId),
  });
}
