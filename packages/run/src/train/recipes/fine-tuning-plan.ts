/** The settings of a fine-tuning run, chosen from the sizes of model and data and this machine's threads and memory. */

import { type Role, type RunSizes, roleNeeds, second } from '@murmuration/base';
import { type FrozenBits, frozenBytesOf } from '@murmuration/graph';
import { shortestRoundSeconds } from '@murmuration/peer';
import { presets } from '@murmuration/recipe';
import * as defaults from '@murmuration/recipe/presets';
import { machineCores, machineMemory, memoryShareMax } from '@murmuration/system';
import { estimateTraining, type TrainingEstimate } from '@murmuration/training';
import type { RunSettings } from '../../create/settings.ts';
import type { TextMeasure } from '../../prepare/measure-texts.ts';

export interface DataSize
  extends Pick<TextMeasure, 'conversations' | 'lengths' | 'conversationTokens' | 'textTokens'> {
  /** Whether other peers may bring conversations, though these data have none. */
  readonly expectsChats?: boolean;
  /** Of the conversations' answers, if those were counted. */
  readonly learnedTokens?: number;
}

export interface ModelSize {
  /** Of its weights. */
  readonly shapes: readonly (readonly number[])[];
  readonly width: number;
  readonly contextMax: number;
  readonly weightRms?: number | undefined;
  /** By layer: LoRA targets for its MLP. */
  readonly mlps?: readonly (readonly string[])[];
  /** Where the run trains a part on a trunk that is stored already. */
  readonly part?: Pick<RunSizes, 'parameters' | 'frozenBytes'> & { readonly isTrained: boolean };
}

/** The small steps of `--no-memorize`. */
export interface Pace {
  readonly stepTokens: number;
  /** Tokens in a window of plain text. */
  readonly windowMax: number;
  /** In a round; by the size of the data unless given. */
  readonly steps?: number;
  readonly epochs: number;
  readonly exposureCeiling: number;
  /** So many steps share one replay. */
  readonly replayEvery: number;
  readonly interpolation?: number;
}

export interface PlanInit {
  readonly model: ModelSize;
  readonly data: DataSize;
  /** Of this machine; half of its cores unless given. */
  readonly threads?: number | undefined;
  readonly machineBytes?: number;
  /** Of the founder's peer; `training` unless given. */
  readonly role?: Role | undefined;
  readonly roundsPerEpochMin?: number;
  /** Given if the founder has chosen not to memorize. */
  readonly generalizes?: Pace | undefined;
  /** Whether rounds must leave time for private peers with a plan of their own. */
  readonly awaitsPrivate?: boolean | undefined;
  /** What the founder said. */
  readonly given: Partial<RunSettings> & { readonly pool?: number | undefined };
}

type Planned = 'train' | 'context' | 'batch' | 'accumulate' | 'steps' | 'learningRate' | 'k' | 'grace';

export interface Plan {
  readonly settings: Required<Pick<RunSettings, Planned>> & Pick<RunSettings, 'frozenBits' | 'minRound'>;
  /** Estimates for this peer. */
  readonly roundsPerEpoch: number;
  readonly roundSeconds: number;
  readonly memoryBytes: number;
  /** From the command until the model is ready. The settings ignore `privateData`, but the time of its steps does not. */
  jobSeconds(rounds: number, replayShare: number, privateData?: DataSize): number;
}

const between = (min: number, value: number, max: number): number => Math.min(max, Math.max(min, value));
const powerOfTwo = (least: number): number => 2 ** Math.ceil(Math.log2(Math.max(1, least)));

function contextFor({ lengths, textTokens, expectsChats }: DataSize): number {
  const { conversationsMin, conversationsMax, room, textMin, textMax } = defaults.context;
  const longest = lengths.at(-1) ?? (expectsChats ? 1 : 0);
  if (longest) return between(conversationsMin, powerOfTwo(room * longest), conversationsMax);
  return between(textMin, powerOfTwo(Math.sqrt(textTokens)), textMax);
}

function samplesOf(
  data: DataSize,
  context: number,
  windowMax = context,
): { readonly samples: number; readonly sampleTokens: number } {
  const samples = Math.max(1, data.conversations + Math.ceil(data.textTokens / Math.min(context, windowMax)));
  return { samples, sampleTokens: Math.min(context, (data.conversationTokens + data.textTokens) / samples) };
}

/** The tokens whose time a private step takes: its own, and about three standard deviations of them. */
function paddedTokens(data: DataSize, context: number, lot: number): number {
  const rows = (lot * samplesOf(data, context).sampleTokens) / context;
  return context * (rows + 3 * Math.sqrt(rows + 1));
}

/** About: embeddings have no adapters, and `names` and patterns choose fewer. */
function trainedCount(
  { shapes, width, part, mlps = [] }: ModelSize,
  train: Plan['settings']['train'],
): number {
  if (part) return part.parameters;
  const matrices = shapes.filter((shape) => shape.length === 2);
  const countOf = ([rows = 0, columns = 0]: readonly number[]): number =>
    train.kind === 'lora' ? train.rank * Math.min(rows + columns, 10 * width) : rows * columns;
  const targets = train.kind === 'lora' ? train.targets : undefined;
  const share = targets?.every((name) => mlps.flat().includes(name)) ? targets.length / matrices.length : 1;
  return Math.ceil(share * matrices.reduce((sum, shape) => sum + countOf(shape), 0));
}

/** The share of LoRA's tuned scale that suits a model: a power of two. A narrower model bears more, and gets no higher rate. */
export function scaleShareOf({ weightRms, width }: ModelSize): number {
  const { rms, shareMin } = defaults.tunedWeights;
  const share = ((weightRms || rms) / rms) * Math.max(1, defaults.learningRate.width / width);
  return between(shareMin, 2 ** Math.round(Math.log2(share)), 1);
}

function rateFor({ width, part }: ModelSize, train: Plan['settings']['train'], epochSteps: number): number {
  const rate = defaults.learningRate;
  const ofPart = part && (part.isTrained ? rate.shareOfTrainedParts : rate.shareOfParts);
  const shares = [
    Math.min(1, rate.width / width),
    between(rate.shareMin, (rate.epochSteps / epochSteps) ** 0.25, 1),
    train.kind === 'lora' ? 1 : (ofPart ?? rate.shareOfAllWeights),
  ];
  return Number(shares.reduce<number>((product, share) => product * share, rate.adapters).toPrecision(2));
}

/** What is given counts, and the other settings follow from it. */
export function planRun(init: PlanInit): Plan {
  const { model, data, given, role = 'training', machineBytes = machineMemory().bytes } = init;
  const threads = init.threads ?? Math.max(1, Math.floor(machineCores() / 2));
  const { rank, step, round, delta, grace, overhead } = defaults;
  const tokens = data.conversationTokens + data.textTokens;
  const loraRank = tokens < rank.largeFromTokens ? rank.usual : rank.large;
  const { train: asked = { kind: 'lora', rank: loraRank } } = given;
  const scale = defaults.loraScale * scaleShareOf(model);
  const train = asked.kind === 'lora' ? { ...asked, alpha: asked.alpha ?? scale * asked.rank } : asked;
  const { context = Math.min(model.contextMax, contextFor(data)), accumulate = 1 } = given;
  const { epochStepsMin, trainedShare } = defaults.generalizing;
  const { samples, sampleTokens } = samplesOf(data, context, init.generalizes?.windowMax);
  const batchMax = Math.min(
    step.samplesMax,
    init.generalizes ? Math.ceil(samples / epochStepsMin) : Infinity,
  );
  const stepTokens = init.generalizes?.stepTokens ?? step.tokens;
  const { batch = between(1, Math.round(stepTokens / sampleTokens), batchMax) } = given;
  const epochSteps = (samples * (init.generalizes ? trainedShare : 1)) / (batch * accumulate);
  const stepsByData = Math.floor(epochSteps / (init.roundsPerEpochMin ?? round.cautiousPerEpochMin));
  const { steps = init.generalizes?.steps ?? between(1, stepsByData, round.stepsMax) } = given;
  const trained = trainedCount(model, train);
  const longest = data.textTokens > 0 ? context : Math.min(context, data.lengths.at(-1) ?? context);
  function estimateAt(bits: Exclude<FrozenBits, 'auto'>): TrainingEstimate {
    const frozenBytes =
      train.kind === 'all' ? 0 : (model.part?.frozenBytes ?? frozenBytesOf(model.shapes, bits));
    const own = estimateTraining({ ...model, machineBytes, trained, frozenBytes, sampleTokens: longest });
    const sizes = { parameters: trained, frozenValues: 0, frozenBytes, hasInitialBlob: false, deltaBytes: 0 };
    const memoryBytes =
      role === 'training' ? own.memoryBytes + defaults.peerBytes : roleNeeds(sizes, role).memoryBytes;
    return { ...own, memoryBytes };
  }
  const usual = estimateAt(given.frozenBits ?? 8);
  const isTight = usual.memoryBytes > memoryShareMax * machineBytes;
  const takesFourBits = isTight && train.kind !== 'all' && !given.frozenBits && !model.part;
  const { secondsPerToken, memoryBytes } = takesFourBits ? estimateAt(4) : usual;
  const roundSeconds =
    (steps * batch * accumulate * sampleTokens * secondsPerToken) / threads ** defaults.threadsGain;
  const fitting = (4_096 * 8 * delta.bytes) / (delta.bitsPerValue * trained);
  const k = given.k ?? between(Math.max(delta.kMin, given.kMin ?? 0), Math.round(fitting), delta.kMax);
  // One step on one thread. Samples are usually much shorter than the context.
  const stepSeconds = (batch * accumulate * sampleTokens + overhead.replayTokens) * secondsPerToken;
  const privateTokens = paddedTokens(data, context, presets['private-guest'].privacy.lotSize);
  const slowestSeconds = Math.max(
    grace.slowdown * roundSeconds,
    init.awaitsPrivate ? grace.privateSlowdown * privateTokens * secondsPerToken : 0,
  );
  const settings = {
    train,
    context,
    batch,
    accumulate,
    steps,
    learningRate: given.learningRate ?? rateFor(model, train, epochSteps),
    k,
    ...(given.pool && {
      minRound:
        given.minRound ??
        shortestRoundSeconds(
          defaults.volunteerSlowdown * stepSeconds,
          (delta.bytes * k) / fitting,
          given.pool,
        ),
    }),
    grace: given.grace ?? Math.ceil(between(grace.minMs / second, slowestSeconds, grace.maxMs / second)),
    ...(takesFourBits && { frozenBits: 4 as const }),
  };
  return {
    settings,
    roundsPerEpoch: epochSteps / steps,
    roundSeconds,
    memoryBytes,
    jobSeconds(rounds, replayShare, privateData) {
      const lot = batch * accumulate;
      const factor = privateData ? paddedTokens(privateData, context, lot) / (lot * sampleTokens) : 1;
      const replayed = replayShare
        ? rounds * steps * replayShare * overhead.replayTokens + overhead.keptTokens
        : 0;
      return (
        overhead.startSeconds +
        secondsPerToken * (overhead.startTokens + replayed / threads ** defaults.threadsGain) +
        rounds * (overhead.roundSeconds + (1 + overhead.validationShare) * factor * roundSeconds)
      );
    },
  };
}
