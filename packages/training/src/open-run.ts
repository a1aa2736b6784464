import {
  classNamesOf,
  dataSettingsOf,
  EngineError,
  problemOfClassMap,
  problemOfPatterns,
  splitSeedOf,
  taskTraitsOf,
} from '@murmuration/base';
import {
  openRunTokenizer,
  type ReadingProgress,
  type RunData,
  readerOf,
  valueRulesOf,
} from '@murmuration/datasets';
import { classesOf } from '@murmuration/graph';
import { contextIn } from '@murmuration/models';
import type { Tokenizer } from '@murmuration/tokenizer';
import { frozenWeights } from './graph/first-weights.ts';
import type { FrozenWeights } from './graph/frozen-weights.ts';
import { type PackedModel, packedModelOf } from './graph/packed-model.ts';
import { recipeIn } from './graph/recipe-facts.ts';
import { type RunModel, readRunModel } from './graph/run-model.ts';
import { withCountableTargets } from './private/countable-targets.ts';
import type { TrainingInit } from './training-init.ts';
import type { TrainingTrouble } from './trouble.ts';

/** The model and the data, which training and evaluation share. */
export interface OpenedRun {
  readonly runModel: RunModel;
  /** The model without changes for privacy units: the same for all peers of the run. */
  readonly exported: RunModel;
  /** The model for sequence packing, if the run has one. */
  readonly packed?: PackedModel | undefined;
  readonly frozen: FrozenWeights;
  readonly data: RunData;
  readonly tokenizer: Tokenizer;
}

/** Reads the graph and the data, without loading onnxruntime or the frozen weights. */
export async function openRun(
  init: TrainingInit,
  tell: (trouble: TrainingTrouble) => void,
  onReading?: (progress: ReadingProgress) => void,
): Promise<OpenedRun> {
  const { run, privacy, unit = privacy?.guarantee.unit } = init;
  const problem =
    problemOfClassMap(classNamesOf(run.data), init.classMap) ?? problemOfPatterns(run.data.kind, init);
  if (problem) throw new EngineError(problem, { code: 'bad-data-path' });
  const read = readRunModel(init.graph, run);
  const runModel = unit !== undefined && taskTraitsOf(run.data).generates ? withCountableTargets(read) : read;
  const tokenizer = openRunTokenizer(run.data, init.tokenizer);
  const data = await readerOf(run.data).read(
    {
      paths: init.data,
      ...dataSettingsOf(init),
      trainedOn: init.trainedOn,
      splitSeed: splitSeedOf(init),
      batch: run.batch,
      inputs: runModel.inputs,
      rules: valueRulesOf(runModel),
      tokenizer,
      directory: init.directory,
      ignored: classesOf(runModel.model)?.ignore,
      modelContext: contextIn(read.model),
      // A part is chosen by its loss on the prompt.
      learnsPrompts: run.partOf !== undefined,
      loss: recipeIn(init, { runModel }).loss,
      withExactRows: run.sites !== undefined && !run.privacy,
      onReading,
      onMissing: (files) => tell({ kind: 'files-missing', count: files.length, first: files[0] ?? '' }),
      unit,
      onSkipped: (skipped) => tell({ kind: 'samples-skipped', ...skipped }),
    },
    run.data,
  );
  const frozen = frozenWeights(init, runModel);
  const packed = run.data.kind === 'text' ? packedModelOf(runModel, run.data.context) : undefined;
  return { runModel, exported: read, packed, frozen, data, tokenizer };
}
