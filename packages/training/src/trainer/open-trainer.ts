/** Starts the program that trains a run, and writes down for it what that is. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { computeDefaults, EngineError, isMultiLabel, peerSeedsOf, taskTraitsOf } from '@murmuration/base';
import { createInputs, type Inputs, sizeInputs } from '@murmuration/datasets';
import type { ShardRunner } from '@murmuration/delta';
import { classesOf, writeModel as encodeModel, labelSmoothingOf } from '@murmuration/graph';
import { configIn, isEncoderGraph } from '@murmuration/models';
import type { Recipe } from '@murmuration/recipe';
import { diskError, removeTree, writeShares } from '@murmuration/system';
import {
  makeArrayFolder,
  makeZeros,
  openSpareFile,
  type RunMessage,
  removeLeft,
  startTrainer,
  type Trainer,
  TrainerError,
  diskError as trainerDiskError,
  type Waiting,
} from '@murmuration/trainer';
import { givenBytesMax } from '../defaults.ts';
import { recipeIn } from '../graph/recipe-facts.ts';
import type { RunModel } from '../graph/run-model.ts';
import { needsTokenLosses } from '../graph/token-weights.ts';
import type { OpenedRun } from '../open-run.ts';
import { type OptimizerMemory, withoutState } from '../optimizers/optimizer.ts';
import { momentSlots } from '../optimizers/ranges.ts';
import { classFactorsOf, privateModelOf } from '../private/private-model.ts';
import { lossDivisorOf } from '../steps/loss-divisor.ts';
import type { TrainingInit } from '../training-init.ts';
import type { TrainingTrouble } from '../trouble.ts';
import { createGivenSamples, type GivenSamples } from './given-samples.ts';
import { KeptTrainer } from './kept-trainer.ts';
import { LocalFile } from './local-file.ts';
import { frozenForTrainer } from './trainer-frozen.ts';
import { klForTrainer, type TrainerKl } from './trainer-kl.ts';
import { TrainerMoments } from './trainer-moments.ts';
import { TrainerPasses } from './trainer-passes.ts';
import { TrainerVectors, type VectorFiles } from './trainer-vectors.ts';
import { Waits } from './waiting-training.ts';

interface OpenTrainerInit extends OpenedRun {
  readonly init: TrainingInit;
  readonly runner: ShardRunner;
  tell(trouble: TrainingTrouble): void;
}

/** A trainer at work, and what the engine keeps for it. */
export interface OpenedTrainer {
  readonly name: string;
  readonly canGiveGradients: boolean;
  readonly kept: KeptTrainer;
  readonly memory: OptimizerMemory;
  readonly local: LocalFile;
  readonly moments: TrainerMoments | undefined;
  readonly vectors: TrainerVectors;
  readonly samples: GivenSamples;
  readonly kl: TrainerKl | undefined;
  readonly files: VectorFiles;
  readonly samplesFile: string;
  /** For private steps, which the engine makes of the trainer's gradients. */
  readonly waits: Waits;
  /** One micro-batch of the run: its shapes count. */
  readonly inputs: Inputs;
  /** Present if it evaluates. */
  createPasses?(): TrainerPasses;
  close(onSaving?: (bytes: number) => void): Promise<void>;
}

/** The trainer's own folder in that of its engine. */
const trainerFolder = (directory: string): string => join(directory, 'trainer');

/** Cleans up after the trainer of an engine whose process has ended. */
export const cleanUpTrainer = (directory: string): void => removeLeft(trainerFolder(directory));

const bytesPerValue = Float32Array.BYTES_PER_ELEMENT;

/** With differential privacy a trainer gets the samples of each lot, and no file of all text. */
function dataOf({ init, data, runModel }: OpenTrainerInit): Pick<RunMessage, 'text' | 'private' | 'divisor'> {
  const ignored = classesOf(runModel.model)?.ignore;
  const targets = ignored === undefined ? {} : { ignored };
  if (init.privacy) return { private: targets };
  const file = data.tokenFile?.();
  const divisor = lossDivisorOf(runModel);
  const loss = divisor ? { divisor } : {};
  if (!file) return loss;
  const { path, ...place } = file;
  return { ...loss, text: { file: path, ...place, ...targets } };
}

/** With differential privacy all padding is computed: a step's time must not depend on the data. */
function paddingOf({ init, runModel, packed }: OpenTrainerInit): Pick<RunMessage, 'padding'> {
  // A trainer would also cut the columns of several labels.
  if (init.privacy || isMultiLabel(init.run.data)) return {};
  if (packed) return { padding: { input: 'targets', value: packed.ignored } };
  return isEncoderGraph(runModel.model) ? { padding: { input: 'attention_mask', value: 0 } } : {};
}

function problemOf({ name, clips, samples }: Trainer, message: RunMessage, kind: string): string | undefined {
  if (message.private)
    return clips
      ? undefined
      : `${name} cannot train with differential privacy: it does not clip per-sample gradients. ` +
          'Use --trainer torch or --no-trainer, or implement the `clip` order of PROTOCOL.md.';
  return samples === 'given' || message.text
    ? undefined
    : `${name} cannot train this run: it reads only text, and the run trains on ${kind}. ` +
        'The trainer must request samples from the peer (see PROTOCOL.md).';
}

/** The keys of the recipe that a trainer's steps do not follow. The protocol's own warm-up has ten steps. */
function ignoredBy(trainer: Trainer, message: RunMessage, { loss, replay }: Recipe): string[] {
  const lacksWeights = message.tokenWeights && !(trainer.weighs && trainer.samples === 'given');
  return [
    !message.private && !trainer.warmsUp && message.warmupSteps !== 10 && 'schedule.warmupSteps',
    lacksWeights && loss.openingWeight !== 1 && 'loss.openingWeight',
    lacksWeights && loss.adaptiveSampling && 'loss.adaptiveSampling',
    message.replay && replay.clipShare > 0 && 'replay.clipShare',
  ].filter((key) => typeof key === 'string');
}

function makeFolder(path: string): void {
  try {
    mkdirSync(path, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw trainerDiskError(error, 'create the folder', path);
  }
}

/** The model for programs that read ONNX, and for those that know its architecture. */
function writeModel(
  directory: string,
  { init, runModel }: OpenTrainerInit,
): Pick<RunMessage, 'graph' | 'checkpoint'> {
  const graph = join(directory, 'graph.onnx');
  const checkpoint = join(directory, 'checkpoint');
  const config = configIn(runModel.model);
  try {
    mkdirSync(config ? checkpoint : directory, { recursive: true, mode: 0o700 });
    writeFileSync(graph, init.privacy ? encodeModel(privateModelOf(runModel).model) : init.graph);
    if (config) writeFileSync(join(checkpoint, 'config.json'), `${JSON.stringify(config, null, 2)}\n`);
  } catch (error) {
    throw diskError(error, 'write', directory);
  }
  return { graph, ...(config && { checkpoint }) };
}

const parametersIn = (file: string, { declarations, layout }: RunModel): RunMessage['parameters'] => ({
  file,
  length: layout.length,
  tensors: layout.slots.map(({ name, shape, offset }, index) => {
    const { decays = false, hidden, update } = declarations[index] ?? {};
    return {
      name,
      shape,
      offset,
      decays,
      ...(hidden === false && { hidden }),
      ...(update && { momentum: update.momentum }),
    };
  }),
});

function momentsOf(file: string, { init, runModel }: OpenTrainerInit): TrainerMoments | undefined {
  const { delta, inner } = init.run;
  if (init.privacy || !delta.moments || inner.optimizer.kind === 'sgd') return undefined;
  const slots = momentSlots(runModel.declarations, runModel.layout, inner.optimizer.kind);
  return new TrainerMoments({
    file,
    slots: slots.slice(0, runModel.moments.length),
    tensors: runModel.moments,
  });
}

/** Throws `TrainerError`, `EngineError`. */
async function openIn(
  folder: string,
  directory: string,
  command: NonNullable<TrainingInit['trainer']>,
  given: OpenTrainerInit,
): Promise<OpenedTrainer> {
  const { init, runModel, data, tell } = given;
  const { run } = init;
  const { accumulate } = run.inner;
  const { length } = runModel.layout;
  const bytes = length * bytesPerValue;
  const moments = momentsOf(join(folder, 'moments'), given);
  const files: VectorFiles = {
    parameters: join(folder, 'parameters'),
    trained: join(folder, 'trained'),
    ...(moments && { moments: join(folder, 'moments') }),
  };
  const frozenFor = frozenForTrainer({ ...given, folder, directory });
  let local: LocalFile | undefined;
  /** Systems empty their shared memory when somebody logs out, and folders for temporary files now and then. */
  const makeFiles = (): void => {
    makeFolder(folder);
    if (!existsSync(files.parameters)) local?.noteReplaced();
    for (const file of Object.values(files)) if (!existsSync(file)) makeZeros(file, bytes);
  };
  const { shapes } = sizeInputs(runModel.inputs, run.batch, data.sampleShapes ?? {});
  const inputs = createInputs(runModel.inputs, shapes);
  const model = writeModel(directory, given);
  const recipe = recipeIn(init, given);
  const weighted = given.packed && needsTokenLosses(recipe) ? { recipe } : undefined;
  const kl = klForTrainer({ ...given, folder, directory }, recipe.replay);
  const labelSmoothing = labelSmoothingOf(runModel.model);
  const message: RunMessage = {
    ...model,
    run,
    runId: init.runId,
    seed: peerSeedsOf(init).steps,
    dailyWrites: Math.ceil(writeShares.trainer * (init.dailyWrites ?? computeDefaults.dailyWrites)),
    parameters: parametersIn(files.parameters, runModel),
    trained: files.trained,
    ...(files.moments !== undefined && { moments: files.moments }),
    inputs: Object.entries(inputs).map(([name, { type, shape }]) => ({ name, type, shape: shape.slice(1) })),
    ...dataOf(given),
    ...paddingOf(given),
    ...(labelSmoothing > 0 && { labelSmoothing }),
    ...(kl && { replay: kl.settings }),
    warmupSteps: recipe.schedule.warmupSteps,
    ...(weighted && { tokenWeights: true }),
  };
  let waits = 0;
  const onWaiting = (waiting: Waiting): void => tell({ kind: 'trainer-awaited', count: ++waits, ...waiting });
  const start = async (signal?: AbortSignal): Promise<Trainer> => {
    makeFiles();
    const trainer = await startTrainer({ ...command, directory, run: message, frozenFor, signal, onWaiting });
    const problem = problemOf(trainer, message, run.data.kind);
    if (problem === undefined) return trainer;
    await trainer.close();
    throw new TrainerError(problem, { code: 'refused', ...(message.private && { lacks: 'clip' }) });
  };
  const first = await start();
  if (kl && !first.replays) tell({ kind: 'trainer-lacks-replay', count: 1, trainer: first.name });
  const keys = ignoredBy(first, message, recipe);
  if (keys.length > 0) tell({ kind: 'trainer-lacks-recipe', count: 1, trainer: first.name, keys });
  const kept = new KeptTrainer({ first, start, tell });
  const memory = withoutState();
  const openSpare = (): ReturnType<typeof openSpareFile> => openSpareFile(folder, directory, bytes);
  local = new LocalFile({ files, length, runner: given.runner, openSpare });
  const samplesFile = join(folder, 'samples');
  const vectors = new TrainerVectors({ local, memory, moments });
  const passFiles = { ...files, samples: samplesFile, results: join(folder, 'results') };
  const failures = new Map<string, number>();
  const createPasses = (): TrainerPasses => new TrainerPasses({ kept, vectors, files: passFiles, failures });
  // The graph of private steps lacks the class weights of the run's loss.
  const evaluates = first.evaluate && !(init.privacy && classFactorsOf(runModel));
  const ignored = taskTraitsOf(run.data).generates ? classesOf(runModel.model)?.ignore : undefined;
  return {
    name: first.name,
    canGiveGradients: first.gradients,
    kept,
    memory,
    local,
    moments,
    vectors,
    ...(evaluates && { createPasses }),
    samples: createGivenSamples({ file: samplesFile, inputs, accumulate, ignored, ...weighted }),
    kl,
    files,
    samplesFile,
    waits: new Waits(),
    inputs,
    close: (onSaving) => kept.close(onSaving).finally(() => local?.close()),
  };
}

/**
 * Throws `EngineError` `trainer-failed` for a program that does not start, or cannot train this run; `bad-privacy` for
 * one that lacks the order `clip` which the run needs.
 */
export async function openTrainer(
  command: NonNullable<TrainingInit['trainer']>,
  given: OpenTrainerInit,
): Promise<OpenedTrainer> {
  const { init, runModel } = given;
  const { length } = runModel.layout;
  const bytes = bytesPerValue * 3 * length + givenBytesMax;
  let folder: string | undefined;
  const remove = (): void => {
    process.off('exit', remove);
    if (folder !== undefined) removeTree(folder);
  };
  // The peer may be killed, and this process ends with it.
  process.once('exit', remove);
  try {
    const directory = trainerFolder(init.directory);
    folder = makeArrayFolder(directory, bytes);
    const opened = await openIn(folder, directory, command, given);
    return { ...opened, close: (onSaving) => opened.close(onSaving).finally(remove) };
  } catch (error) {
    remove();
    if (!(error instanceof TrainerError)) throw error;
    const { message, facts } = error;
    const withLog = `${message.replace(/\.$/, '')}. The trainer's full output is in ${facts.output}`;
    throw new EngineError(
      typeof facts.output === 'string' ? withLog : message,
      { ...facts, code: facts.lacks === 'clip' ? 'bad-privacy' : 'trainer-failed', reason: facts.code },
      { cause: error },
    );
  }
}
