import {
  type AggregationRuleName,
  type Cid,
  computeDefaults,
  encodeRunConfig,
  formatFor,
  frozenBytes,
  hour,
  nameBlob,
  type PeerId,
  parseRunConfig,
  type RunConfig,
  type RunConfigInput,
  runDefaults,
  runIdOf,
  type SettingsOf,
  sampleKinds,
  sizeDefaults,
  type TokenizerFile,
  usualStudyOf,
  weightsSeedOf,
  withColumnsReading,
} from '@murmuration/base';
import { deltaBytesMax, messageBytesMax, statisticsCount } from '@murmuration/delta';
import { type GptConfig, gpt, type Model, parametersOf, writeModel } from '@murmuration/graph';
import { type Overrides, withOverrides } from '@murmuration/recipe';
import {
  type BlobSource,
  type HashOptions,
  hashBytes,
  importSources,
  loadSource,
  nameSource,
  type Store,
} from '@murmuration/store';
import { writeShares } from '@murmuration/system';
import { byteTokenizer, specialTokensMetadata, type TokenizerSource } from '@murmuration/tokenizer';
import { checkParameterCount, momentCount, sharedOf, statisticsLayersOf } from '@murmuration/training';
import { toString as toText } from 'uint8arrays/to-string';
import { plannedRoundMs, snapshotEveryMax } from './defaults.ts';
import { afterHold, defaultPools, positionsOf } from './founding/pool-settings.ts';
import type { RunModel } from './founding/run-model.ts';
import { type RunWeights, sizesOfWeights, weightsOf } from './founding/run-weights.ts';

/** Sizes of a transformer; the vocabulary is that of its tokenizer unless a larger one is wanted. */
export type TextModelConfig = Omit<GptConfig, 'vocabulary'> &
  Partial<Pick<GptConfig, 'vocabulary'>> & {
    /** Absent: each byte is a token. */
    readonly tokenizer?: TokenizerSource | undefined;
  };

/** Returns a tokenizer's entry in the run's settings, which identifies its file by CID. */
export const nameTokenizer = ({ file, vocabulary, begin, end, chat }: TokenizerSource): TokenizerFile => ({
  file: nameBlob(file, hashBytes).cid,
  bytes: file.length,
  vocabulary,
  ...(begin !== undefined && { begin }),
  ...(end !== undefined && { end }),
  ...(chat !== undefined && { chat }),
});

/** A training model that reads bytes, or the tokens of a tokenizer. */
export const withText = (
  graph: Model,
  { context, tokenizer }: Pick<TextModelConfig, 'context' | 'tokenizer'>,
): RunModel => ({
  graph: { ...graph, metadata: { ...graph.metadata, ...specialTokensMetadata(tokenizer) } },
  data: sampleKinds.text.choose({ context, tokenizer: tokenizer && nameTokenizer(tokenizer) }),
  ...(tokenizer && { tokenizer: tokenizer.file }),
});

/** Builds a GPT-style transformer to train from scratch, on bytes or on a tokenizer's tokens. */
export function textModel({ tokenizer, vocabulary, ...sizes }: TextModelConfig): RunModel {
  const graph = gpt({
    vocabulary: vocabulary ?? tokenizer?.vocabulary ?? byteTokenizer.vocabulary,
    ...sizes,
  });
  return withText(graph, { ...sizes, tokenizer });
}

/** An evaluation set, with the bytes that the run's settings name. */
export interface EvaluationSetFile extends Pick<NamedSet, 'name' | 'kind' | 'limit'> {
  readonly file: Uint8Array;
}

type NamedSet = NonNullable<RunConfigInput['evaluation']>['sets'][number];

const nameSet = ({ file, ...set }: EvaluationSetFile): NamedSet => ({
  ...set,
  file: nameBlob(file, hashBytes).cid,
  bytes: file.length,
});

/** The settings of a new run; only `name`, `nonce`, `founders` and `model` are required. */
export interface RunOptions {
  readonly name: string;
  /** 32 hex digits, fresh for every run. */
  readonly nonce: string;
  /** Fixes the validation split, the order of samples, dropout, and initial weights that `model` does not contain. */
  readonly seed?: number;
  readonly founders: readonly PeerId[];
  /** Offline recovery keys, with which the remaining founders can reopen the run. */
  readonly spares?: readonly PeerId[];
  /** The minimum differential privacy guarantee that contributions must declare; none by default. */
  readonly privacy?: RunConfigInput['privacy'];
  readonly model: RunModel;
  readonly quorum?: 'crash' | 'byzantine';
  readonly rounds?: number;
  /** Inner steps between two contributions. */
  readonly steps?: number;
  /** Inner steps while the last contribution is being certified. */
  readonly overlapSteps?: number;
  readonly batch?: number;
  readonly inner?: Partial<RunConfigInput['inner']>;
  /** Top-k: values sent per 4,096 on a fast uplink; `kMin` is the minimum (16 by default, or `k` if less). */
  readonly k?: number;
  readonly kMin?: number;
  readonly bits?: RunConfig['delta']['bits'];
  /** The aggregation rule; the mean by default. */
  readonly aggregation?: AggregationRuleName;
  /** Robust-aggregation settings for a run with untrusted peers. */
  readonly defence?: Pick<RunConfigInput['aggregation'], 'before' | 'liars' | 'weights' | 'clipHistory'>;
  readonly scores?: RunConfigInput['scores'];
  /** For mutually trusted peers: guests have the same weight as members. */
  readonly trusted?: RunConfigInput['trusted'];
  /** Of a pretrained language model: KL regularization and study material. */
  readonly fineTuning?: RunConfigInput['fineTuning'];
  /** Members host pools of volunteers. `{}` takes a round that suits the model, and an anonymous share of 0.2. */
  readonly pools?: Partial<NonNullable<RunConfig['pools']>>;
  /** The sites of secure aggregation. */
  readonly sites?: readonly string[];
  /** What those sites compute from a table. Default, without `privacy`: the usual cell count, and no plan. */
  readonly study?: RunConfig['study'];
  /** The evaluation sets that members run on the shared model, and the interval in rounds. */
  readonly evaluation?: { readonly every: number; readonly sets: readonly EvaluationSetFile[] };
  readonly kappa?: number;
  readonly outerStep?: number;
  readonly feedback?: number;
  readonly ahead?: number;
  /** The interval in rounds at which peers average their optimizers' second moments; 0 disables it. */
  readonly momentsEvery?: number;
  /** The number of model fragments, sent in turn; 1 by default. */
  readonly fragments?: number;
  /** Client-drift correction; off by default. */
  readonly shift?: RunConfig['delta']['shift'];
  readonly snapshotEvery?: number;
  /** How long a round waits for a member that contributed lately, and for a proposer, ms. */
  readonly graceMs?: number;
  readonly viewTimeoutMs?: number;
  readonly membership?: Partial<RunConfigInput['membership']>;
  /** Overrides of the training recipe, by key. They are applied last. */
  readonly set?: Overrides | undefined;
}

/** 128 random bits in hex. */
export const freshNonce = (): string => toText(crypto.getRandomValues(new Uint8Array(16)), 'base16');

/** A run's settings and id, and the blobs that joining peers need, by CID. */
export interface CreatedRun {
  readonly run: RunConfig;
  readonly runId: Cid;
  /** Settings, graph, and the weights that come from a file. */
  readonly blobs: ReadonlyMap<Cid, Uint8Array>;
}

function innerSettings(
  rounds: number,
  chosen: Partial<RunConfigInput['inner']> = {},
): RunConfigInput['inner'] {
  const { warmupRoundsMax, warmupShare, ...inner } = runDefaults.inner;
  return { ...inner, warmupRounds: Math.min(warmupRoundsMax, Math.ceil(rounds * warmupShare)), ...chosen };
}

/** Where all of them are float32 the settings say no length: that is what every version understands. */
function nameFrozen(
  { values, bytes }: NonNullable<RunWeights['frozen']>,
  tensors: Cid,
): RunConfig['model']['frozen'] & object {
  const named = { tensors, values };
  return bytes === frozenBytes(named) ? named : { ...named, bytes };
}

/** Makes a run: its settings, its id, and the blobs that its first peer serves. Throws `RunConfigError`. */
export function createRun(options: RunOptions): CreatedRun {
  const weights = weightsOf(options.model, weightsSeedOf(options, options.nonce));
  const loaded = new Map<Cid, Uint8Array>();
  function load(source: BlobSource): Cid {
    const blob = loadSource(source);
    const { cid } = nameBlob(blob, hashBytes);
    loaded.set(cid, blob);
    return cid;
  }
  const { initial, isSeeded, frozen } = weights;
  const created = runAround(options, weights, [
    isSeeded ? nameSource(initial) : load(initial),
    frozen && load(frozen),
  ]);
  return { ...created, blobs: new Map([...created.blobs, ...loaded]) };
}

/** A run whose weights have not been read, so that their CIDs and the run id are placeholders. */
export interface RunDraft extends CreatedRun {
  /** Streams the weights into the store. Returns the run, whose `blobs` are all the others. Throws as `importSources`. */
  storeWeights(store: Store, options?: HashOptions): Promise<CreatedRun>;
}

/** As `createRun`, for a model of any size. Bad settings are refused before any weight is read. */
export function draftRun(options: RunOptions): RunDraft {
  const weights = weightsOf(options.model, weightsSeedOf(options, options.nonce));
  const { initial, isSeeded, frozen } = weights;
  const placeholder = nameBlob(new Uint8Array(), hashBytes).cid;
  const sources = [{ ...initial, isDiscarded: isSeeded }, ...(frozen ? [frozen] : [])];
  return {
    ...runAround(options, weights, [placeholder, placeholder]),
    storeWeights: async (store, following) =>
      runAround(options, weights, await importSources(store, sources, following)),
  };
}

/** The run of weights with these names, θ₀'s first, and its other blobs. */
function runAround(
  options: RunOptions,
  weights: RunWeights,
  names: readonly (Cid | undefined)[],
): CreatedRun {
  const { model, founders, nonce, evaluation } = options;
  const sizes = sizesOfWeights(weights);
  const { parameters } = sizes;
  const suited = sizeDefaults(sizes);
  const chosen = { ...runDefaults, ...suited, ...options };
  const graph = writeModel(model.graph);
  const { localFrom } = model;
  const declarations = sharedOf(parametersOf(model.graph), localFrom);
  checkParameterCount(parameters);
  const inner = innerSettings(chosen.rounds, {
    ...(suited?.learningRate && { learningRate: suited.learningRate }),
    ...options.inner,
  });
  // Where every peer must train with differential privacy, none sends any.
  const statistics = options.privacy?.asked ? undefined : statisticsLayersOf(model.graph);
  const shared = { ...(statistics && { statistics }), ...(localFrom && { localFrom }) };
  const graphId = nameBlob(graph, hashBytes).cid;
  const frozen = weights.frozen && nameFrozen(weights.frozen, names[1] as Cid);
  const aggregation = {
    rule: chosen.aggregation,
    kappa: chosen.kappa,
    guestShare: runDefaults.guestShare,
    contributionsMax: runDefaults.contributionsMax,
    ...options.defence,
  };
  const byzantineQuorum = Math.floor((2 * founders.length) / 3) + 1;
  const origin = model.isRandom ? ({ random: true } as const) : {};
  const data = model.data.kind === 'table' ? withColumnsReading(model.data) : model.data;
  const pools = options.pools && {
    ...defaultPools({
      weights: parameters + sizes.frozenValues,
      stepTokens: chosen.batch * inner.accumulate * positionsOf(data),
      deltaBytes: deltaBytesMax(parameters, chosen),
    }),
    ...options.pools,
  };
  const isStudy = options.sites && data.kind === 'table' && !('multiLabel' in data.label) && !options.privacy;
  const study = options.study ?? (isStudy && usualStudyOf(data as SettingsOf<'table'>));
  const planned = {
    nonce,
    ...(options.seed !== undefined && { seed: { value: options.seed, founder: founders[0] } }),
    name: options.name,
    model: { graph: graphId, bytes: graph.length, ...(frozen ? { frozen } : {}) },
    data,
    batch: chosen.batch,
    initial: {
      tensors: names[0],
      parameters,
      ...(weights.isSeeded ? { seed: weightsSeedOf(options, nonce) } : origin),
    },
    inner,
    round: {
      steps: chosen.steps,
      overlapSteps: chosen.overlapSteps,
      graceMs: chosen.graceMs,
      durationMaxMs: afterHold(
        Math.max(
          runDefaults.durationMaxMs,
          suited?.durationMaxMs ?? 0,
          options.trusted || suited ? chosen.graceMs : 0,
        ),
        pools?.roundMs,
      ),
      viewTimeoutMs: chosen.viewTimeoutMs,
    },
    delta: {
      chunk: 4_096,
      k: chosen.k,
      bits: chosen.bits,
      feedback: chosen.feedback,
      ahead: chosen.ahead,
      moments: { every: chosen.momentsEvery },
      ...(options.fragments ? { fragments: options.fragments } : {}),
      ...(options.shift ? { shift: options.shift } : {}),
      ...shared,
    },
    aggregation,
    ...(options.scores && { scores: options.scores }),
    ...(options.trusted && { trusted: options.trusted }),
    ...(model.probe && { probe: model.probe }),
    ...(pools && { pools }),
    ...(options.sites && { sites: options.sites.toSorted() }),
    ...(study && { study }),
    ...(options.fineTuning && { fineTuning: options.fineTuning }),
    ...(evaluation && { evaluation: { every: evaluation.every, sets: evaluation.sets.map(nameSet) } }),
    outer: [{ fromRound: 0, step: chosen.outerStep }],
    quorum: chosen.quorum,
    founders: [...founders],
    ...(options.spares && { spares: [...options.spares] }),
    ...(options.privacy && { privacy: options.privacy }),
    invitationSignatures: chosen.quorum === 'byzantine' ? byzantineQuorum : 1,
    membership:
      chosen.quorum === 'crash'
        ? { ...runDefaults.membership, ...options.membership }
        : { ...runDefaults.membership, earnedAfter: 0, silentAfter: 0, stallMs: 0, ...options.membership },
    lateHeights: runDefaults.lateHeights,
    snapshotEvery: options.snapshotEvery ?? snapshotInterval(parameters),
    rounds: chosen.rounds,
  };
  const settings = withOverrides(planned as RunConfig, options.set);
  const { moments: { every = 0 } = {}, ...delta } = settings.delta;
  const values = every > 0 ? momentCount(declarations, settings.inner.optimizer.kind) : 0;
  const run = parseRunConfig({
    ...settings,
    protocol: formatFor(settings),
    delta: {
      ...delta,
      kMin: options.kMin ?? Math.min(runDefaults.kMin, delta.k),
      ...(values > 0 && { moments: { values, every } }),
      blobBytesMax:
        deltaBytesMax(parameters, delta, values, statisticsCount(statistics)) +
        (model.probe ? messageBytesMax(model.probe) : 0),
    },
  });
  const runId = runIdOf(run);
  const blobs = new Map<Cid, Uint8Array>([
    [runId, encodeRunConfig(run)],
    [graphId, graph],
    ...(model.tokenizer ? [[nameBlob(model.tokenizer, hashBytes).cid, model.tokenizer] as const] : []),
    ...(evaluation?.sets.map(({ file }) => [nameBlob(file, hashBytes).cid, file] as const) ?? []),
  ]);
  return { run, runId, blobs };
}

/** Binds a store to a run, and stores and pins the blobs that joining peers download. */
export async function storeRun(store: Store, { runId, blobs }: CreatedRun): Promise<void> {
  store.bindRun(runId);
  for (const [cid, bytes] of blobs) {
    store.pinBlob(cid);
    await store.putBlob(cid, bytes);
  }
}

/** `snapshotEvery` of a new run: the smallest power of two that keeps snapshots within their share of the write budget. */
export function snapshotInterval(parameters: number): number {
  const bytesPerRound = (writeShares.snapshots * computeDefaults.dailyWrites * plannedRoundMs) / (24 * hour);
  const rounds = 2 ** Math.ceil(Math.log2((4 * parameters) / bytesPerRound));
  return Math.min(snapshotEveryMax, Math.max(runDefaults.snapshotEvery, rounds));
}
