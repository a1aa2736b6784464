/** Founds the run of `murmur train`: measures model and data, chooses the settings, and prints that plan. */
import { contextOf, isCheckpoint, readModelHeader, weightShapes } from '@murmuration/checkpoints';
import { machineCores } from '@murmuration/machine';
import { type FoundOptions, measureTexts } from '@murmuration/run';
import type { Tokenizer } from '@murmuration/tokenizer';
import { withThinking } from '@murmuration/tokenizer/internal';
import { readTokenizer } from '@murmuration/training';
import type { Command } from 'commander';
import { nameFlag } from '../commands/choose-model.ts';
import { settledDataPaths } from '../commands/data-paths.ts';
import { foundRun } from '../commands/init.ts';
import { roleIn } from '../commands/machine-check.ts';
import { dataSettingsIn } from '../commands/options.ts';
import { whyPrivate } from '../commands/private-data.ts';
import { resolveModel, resolveModelOptions, trainingUse } from '../commands/resolve-model.ts';
import { CliError } from '../errors.ts';
import { adamw, type DataSize, errorFeedback, rank, unknownData, warmupRounds } from './defaults.ts';
import { type ModelSize, type Plan, planRun } from './plan.ts';
import { printPlan } from './print-plan.ts';
import { privateLot, type Terms, termsOf } from './terms/terms.ts';
import { givenOf, type TrainOptions } from './terms/train-options.ts';

export function sizeOf(path: string): ModelSize {
  if (!isCheckpoint(path))
    throw new CliError(
      `Cannot fine-tune ${path}: it is not a Hugging Face model folder or a GGUF file. For an ONNX file, use \`murmur init --model\`.`,
      { code: 'bad-option' },
    );
  const header = readModelHeader(path);
  const shapes = weightShapes(header);
  return { shapes, width: Math.min(...(shapes[0] ?? [])), contextMax: contextOf(header) };
}

/** Adds what no option sets. */
function tuned(found: FoundOptions, trusted: Terms['trusted']): FoundOptions {
  const { inner = {} } = found;
  return {
    ...found,
    ...errorFeedback,
    ...(trusted && { trusted }),
    inner: { ...inner, warmupRounds, ...(inner.optimizer?.kind === 'adamw' && { optimizer: adamw }) },
  };
}

/** Before any model is downloaded. */
export function checkHasData({ data, observer }: Pick<TrainOptions, 'data' | 'observer'>): void {
  if (data) settledDataPaths(data);
  else if (!observer)
    throw new CliError(
      'There is no training data. Pass your conversations or texts with --data FILE, or --observer if only other peers train.',
      { code: 'bad-option' },
    );
}

export interface PlannedRun {
  readonly plan: Plan;
  readonly data: DataSize | undefined;
  /** The options that were planned or given. */
  readonly chosen: Partial<TrainOptions>;
  tuned(found: FoundOptions): FoundOptions;
}

/** Measures the data, and chooses the settings that were not given. */
export async function planFor(
  options: TrainOptions,
  given: Partial<TrainOptions>,
  model: ModelSize,
  tokenizer: Tokenizer | string,
): Promise<PlannedRun> {
  const paths = options.data && settledDataPaths(options.data);
  // All peers see the settings, so with differential privacy they must not follow from the data.
  const followsData = paths !== undefined && !(await whyPrivate(options));
  const isOff =
    !followsData && typeof tokenizer === 'string' && withThinking(readTokenizer(tokenizer), false);
  const mode = given.thinking ?? (isOff ? 'off' : undefined);
  const fixed = mode && mode === 'on';
  const data =
    paths &&
    (await measureTexts({ ...dataSettingsIn(options), paths, tokenizer, thinking: fixed }).catch(nameFlag));
  const thinking = fixed ?? data?.thinking;
  const isPrivate = options.privacy || (!data && options.askPrivacy);
  const plan = planRun({
    model,
    role: roleIn(options),
    data: data && followsData ? data : unknownData,
    threads: options.threads ?? Math.max(1, Math.floor(machineCores() / 2)),
    given: { ...(isPrivate && privateLot), ...given },
  });
  const terms = termsOf(options, given);
  const chosen: PlannedRun['chosen'] = {
    ...terms.options,
    ...plan.settings,
    ...(thinking !== undefined && { thinking: thinking ? 'on' : 'off' }),
    ...given,
  };
  return { plan, data, chosen, tuned: (found) => tuned(found, terms.trusted) };
}

export async function foundPlanned(model: string, typed: TrainOptions, command: Command): Promise<void> {
  checkHasData(typed);
  // The plan falls back to 4 bits where 8 do not fit.
  const { path } = await resolveModel(
    model,
    trainingUse({ train: { kind: 'lora', rank: rank.usual }, frozenBits: '4', ...typed }),
  );
  const options = await resolveModelOptions(typed);
  const { plan, data, chosen, tuned } = await planFor(
    options,
    givenOf(options, command),
    sizeOf(path),
    options.tokenizer ?? path,
  );
  const { founded } = await foundRun(
    { ...options, ...chosen, model: path },
    command,
    (option) => option in chosen,
    tuned,
  );
  printPlan({ run: founded.run, plan, data, thinking: chosen.thinking, json: options.json });
}
