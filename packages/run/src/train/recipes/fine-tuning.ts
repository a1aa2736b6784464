/** The recipe of a pretrained language model, for LoRA and for parts. */

import { dataSettingsOf, withHint } from '@murmuration/base';
import { readStudy } from '@murmuration/datasets';
import {
  contextOf,
  isCheckpoint,
  mlpNames,
  openCheckpoint,
  readModelHeader,
  weightRmsOf,
  weightShapes,
} from '@murmuration/models';
import { isMostlyPassages } from '@murmuration/recipe';
import {
  adamw,
  context,
  errorFeedback,
  fewPrivacyUnits,
  generalizing,
  passages,
  privateLot,
  replayWeight,
  round,
  studiedConversations,
  unknownData,
  usualLength,
  warmupRounds,
  whitenedAdapters,
} from '@murmuration/recipe/presets';
import { type Tokenizer, withThinking } from '@murmuration/tokenizer';
import { readTokenizer } from '@murmuration/training';
import { nameFlag } from '../../create/choose-model.ts';
import { settledDataPaths } from '../../create/data-paths.ts';
import { roleIn } from '../../create/machine-check.ts';
import { isPrivateRun, privacyUnitOf, whyPrivate } from '../../create/private-data.ts';
import { notify, warn } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { settingsIn, type TaskSettings, withDefaults } from '../../create/settings.ts';
import { RunError } from '../../errors.ts';
import { measureAsPeer } from '../../prepare/measure-texts.ts';
import { tokenizerOf } from '../../prepare/tokenizer-at.ts';
import { type ModelSize, type Plan, type PlanInit, planRun } from './fine-tuning-plan.ts';
import { paceOf, rulesOf } from './generalizing.ts';
import type { PlanFacts } from './plan-facts.ts';
import { privateAdaptersOf } from './private-adapters.ts';
import { termsOf } from './terms.ts';

export function sizeOf(path: string): ModelSize {
  if (!isCheckpoint(path))
    throw new RunError(
      withHint(
        `Cannot fine-tune ${path}: it is not a Hugging Face model folder or a GGUF file.`,
        'For an ONNX file, use `murmur init --model`.',
      ),
      { code: 'bad-option', reason: 'not-a-model' },
    );
  const header = readModelHeader(path);
  const shapes = weightShapes(header);
  return {
    shapes,
    width: Math.min(...(shapes[0] ?? [])),
    contextMax: contextOf(header),
    mlps: mlpNames(header),
    weightRms: weightRmsOf(openCheckpoint(path)),
  };
}

/** Measures the data, and chooses the settings. The recipe includes those of the request. */
export async function fineTuningRecipe(
  request: Request,
  model: ModelSize,
  tokenizer: Tokenizer | string,
): Promise<{ readonly recipe: TaskSettings & Plan['settings']; readonly facts: Omit<PlanFacts, 'model'> }> {
  const paths = request.data && settledDataPaths(request.data);
  // All peers see the settings, so with differential privacy they must not follow from the data.
  const followsData = paths !== undefined && !(await whyPrivate(request));
  const isOff =
    !followsData && typeof tokenizer === 'string' && withThinking(readTokenizer(tokenizer), false);
  const mode = request.thinking ?? (isOff ? 'off' : undefined);
  const fixed = mode && mode === 'on';
  const unit = request.role === 'observer' ? undefined : privacyUnitOf(request);
  const data =
    paths &&
    (await measureAsPeer({ ...dataSettingsOf(request), paths, tokenizer, thinking: fixed }, { unit }).catch(
      nameFlag,
    ));
  for (const warning of data?.warnings ?? []) warn(request, warning);
  const thinks = fixed ?? data?.thinking;
  const thinking = thinks !== undefined && ({ thinking: thinks ? 'on' : 'off' } as const);
  // A trunk that was trained with its parts has no abilities of its own.
  const replays = request.replay === undefined ? !model.part?.isTrained : request.replay > 0;
  const opened = typeof tokenizer === 'string' ? tokenizerOf(readTokenizer(tokenizer), thinks) : tokenizer;
  // With differential privacy a step's padding grows with the context.
  const expectsChats = replays && opened.applyChatTemplate !== undefined && !isPrivateRun(request);
  const { material, obstacle, size, warnings } =
    followsData && replays
      ? await readStudy({
          ...dataSettingsOf(request),
          paths,
          tokenizer: opened,
          context: request.context ?? Math.min(model.contextMax, context.conversationsMax),
        })
      : {};
  const study = material && { passages: material.passages, conversations: material.conversations };
  // Each passage is a short conversation.
  const studied =
    size && study && data?.textTokens
      ? {
          conversations: study.passages + study.conversations,
          lengths: [size.longest],
          conversationTokens: size.tokens,
          textTokens: 0,
        }
      : undefined;
  const hasPassages = isMostlyPassages(study);
  const privateAdapters = privateAdaptersOf(request, model);
  const { trusted, rounds: roundsMax } = withDefaults({ ...termsOf(request), ...privateAdapters });
  const isLora = !model.part && (request.train?.kind ?? 'lora') === 'lora';
  const decays = hasPassages || (request.memorize === false && !isPrivateRun(request));
  const isUsual = trusted && isLora && followsData && !isPrivateRun(request) && !request.sites;
  const hasLongRounds = isUsual && !decays;
  const planned = data && followsData ? (studied ?? data) : unknownData;
  const pace = isUsual && request.memorize === false ? paceOf(planned) : undefined;
  const init: PlanInit = {
    model,
    role: roleIn(request),
    data: { ...planned, expectsChats },
    threads: request.threads,
    ...(hasLongRounds && { roundsPerEpochMin: round.perEpochMin }),
    ...(pace && { roundsPerEpochMin: generalizing.roundsPerEpochMin, generalizes: pace }),
    awaitsPrivate: trusted?.earlyStopping && !request.sites,
    given: {
      ...(hasPassages && { batch: passages.batch }),
      ...(isPrivateRun(request) && (privateAdapters ?? privateLot)),
      ...request,
    },
  };
  const plan = planRun(init);
  // `set` changes no other setting, but it does change time and memory.
  const final = planRun({ ...init, given: { ...init.given, ...plan.settings, ...settingsIn(request.set) } });
  const { roundsMin, epochs } = hasPassages ? passages : study ? studiedConversations : usualLength;
  const roundsOf = ({ settings, roundsPerEpoch }: Plan): number =>
    Math.ceil(Math.max(roundsMin / (pace ? settings.steps : 1), (pace?.epochs ?? epochs) * roundsPerEpoch));
  // Without early stopping, the default length would be thousands of epochs of a small text.
  const learnedBy = Math.max(passages.roundsMin, Math.ceil(passages.epochs * plan.roundsPerEpoch));
  const isShortened = !trusted && followsData && !isPrivateRun(request) && learnedBy < roundsMax;
  const { rounds = isShortened ? learnedBy : roundsMax } = request;
  if (isShortened && !request.rounds)
    notify(
      request,
      withHint(
        `Note: the run ends after ${rounds} rounds, which suffice for your data.`,
        'Pass --rounds to leave time for other peers.',
      ),
    );
  if (!paths && expectsChats)
    notify(
      request,
      "Note: without --data, the settings suit long plain text. For documents or conversations, add --data with a public example of one peer's size; an observer does not train on it.",
    );
  if (
    privateAdapters &&
    data &&
    data.textTokens === 0 &&
    (data.units ?? data.conversations) < fewPrivacyUnits.below
  )
    warn(request, fewPrivacyUnits.warning);
  const { train, frozenBits, steps } = plan.settings;
  // The layers below the first adapter are cached.
  const computedShare = privateAdapters?.isWhitened ? 1 - whitenedAdapters.depths[0] : 1;
  const period = hasLongRounds ? Math.min(steps, round.stepsMax) : 1;
  const { replay = replayWeight[study && !hasPassages && period === 1 ? 'conversations' : 'usual'] } =
    request;
  return {
    recipe: {
      adamw,
      ...privateAdapters,
      ...plan.settings,
      ...thinking,
      delta: {
        ...errorFeedback,
        outerStep: 1 + round.outerGain * (period - 1),
        ...(pace && { momentsEvery: generalizing.momentsEvery }),
      },
      ...(pace && { rules: rulesOf(pace) }),
      warmupRounds,
      rounds,
      ...((decays || request.schedule) && {
        openEnded: {
          kind: 'cosine',
          floor: (pace ? generalizing : passages).floor,
          floorRound: roundsOf(plan),
        },
      }),
      ...(replays && { fineTuning: { replay } }),
    },
    facts: {
      train,
      ...thinking,
      ...(study && request.set?.['loss.studyMaterial'] !== false && { study }),
      ...(warnings?.length && { studyWarnings: warnings }),
      ...(obstacle && { studyObstacle: obstacle }),
      ...(frozenBits && { frozenBits }),
      ...(data && {
        data: {
          conversations: data.conversations,
          tokens: data.conversationTokens + data.textTokens,
          ...(data.units && { units: data.units }),
        },
      }),
      estimate: {
        seconds:
          computedShare *
          final.jobSeconds(
            trusted?.earlyStopping ? roundsOf(final) : (settingsIn(request.set).rounds ?? rounds),
            replays ? 1 / (pace?.replayEvery ?? period) : 0,
            followsData ? undefined : data,
          ),
        memoryBytes: final.memoryBytes,
      },
    },
  };
}
