/**
 * What all peers of a run agree on before it starts. Its dag-cbor bytes are hashed into the run's id, so a peer
 * that would change one number is in another run. Schedules are tables: nothing here needs a logarithm or a cosine
 * where it feeds the state root.
 */
import { z } from 'zod';
import { blobSizeMax, hasDigestLists } from './blob.ts';
import { type Cid, cidOfDigest, decodeCbor, digestOfCid, encodeCbor, sha256 } from './digest.ts';
import { FactError } from './errors.ts';
import { sampleKindOf, samplesSchema } from './sample-kinds.ts';
import { cid, count, largeCount, peerId } from './schemas.ts';
import {
  claimsVersion,
  fineTuningVersion,
  otherFormat,
  protocolVersion,
  sparesVersion,
  strangersVersion,
  thisRelease,
  trustedVersion,
} from './version.ts';

/** The largest κ: of 256 equal contributions it makes the mean over all. */
export const kappaMax = 16;

/** Bytes of the name of a unit that a guarantee protects. Which letters are in it is no business of a run. */
export const unitBytesMax = 256;

/** How the deltas of a block become one change of θ; each is a file in `@murmuration/delta`'s `src/rules`. */
export const aggregationRules = [
  'mean',
  'clipped-mean',
  'centered-clip',
  'geometric-median',
  'krum',
  'multi-krum',
] as const;
export type AggregationRuleName = (typeof aggregationRules)[number];

/** What the deltas of a block can go through before the rule. */
export const preparations = ['copies', 'opposites', 'buckets', 'neighbours'] as const;
export type Preparation = (typeof preparations)[number];

/** What a set of questions asks: the text that is given, the right one of several answers, or what a model writes. */
export const evaluationKinds = ['text', 'choices', 'prompts'] as const;
export type EvaluationKind = (typeof evaluationKinds)[number];

/** So many sets a run may name: each contribution has room for their results. */
export const evaluationSetsMax = 8;

/** A run's settings cannot be used. */
export class RunConfigError extends FactError<
  /** A setting is invalid. */
  | 'invalid'
  /** The run requires a different version of murmur. */
  | 'unknown-version'
> {}

/** So many signatures fit into an opening. */
const signersMax = 64;

const fraction = z.number().min(0).max(1);
/** The decay of a running mean: at 1 it would never move. */
const decay = z.number().min(0).lt(1);
const positive = z.number().positive();

/** What a guarantee of differential privacy protects as a whole, such as `patient`. */
const unit = z
  .string()
  .min(1)
  .refine(
    (name) => new TextEncoder().encode(name).length <= unitBytesMax,
    `expected at most ${unitBytesMax} bytes`,
  );

const whole = (kinds: string) => ({ error: `expected ${kinds}` });

/** β₁, β₂ and ε of AdamW (Loshchilov & Hutter 2019). */
const moments = { beta1: decay, beta2: decay, epsilon: positive };
const momentum = { momentum: decay, nesterov: z.boolean() };

const optimizerSchema = z.discriminatedUnion(
  'kind',
  [
    z.strictObject({ kind: z.literal('adamw'), ...moments }),
    z.strictObject({ kind: z.literal('sgd'), ...momentum }),
    /** Matrices by orthogonalized momentum (Jordan et al. 2024), all else by AdamW. */
    z.strictObject({
      kind: z.literal('muon'),
      ...momentum,
      /** Newton–Schulz iterations. */
      iterations: z.int().min(1).max(16),
      /** Learning rate of all that is no matrix, as a multiple of that of the matrices. */
      rateOfVectors: positive,
      ...moments,
    }),
  ],
  whole("kind 'adamw', 'sgd' or 'muon'"),
);

/** What follows the warm-up. `floor` is the learning rate at the end, as a fraction of the peak. */
const scheduleSchema = z.discriminatedUnion(
  'kind',
  [
    z.strictObject({ kind: z.literal('constant') }),
    /** It reaches the floor in round `floorRound`, or else in the run's last round. */
    z.strictObject({
      kind: z.literal('cosine'),
      floor: fraction,
      floorRound: count.exactOptional(),
      /** It begins again when the run gets new data, and early stopping waits for its floor (R149). */
      restarts: z.literal(true).exactOptional(),
    }),
    /** Warm-up, stable, decay: a line down to the floor over the last `decayRounds`. */
    z.strictObject({ kind: z.literal('wsd'), floor: fraction, decayRounds: count }),
  ],
  whole("kind 'constant', 'cosine' or 'wsd'"),
);

/** A set is a blob, and its results are millionths: bits per byte of text, shares of right answers or good replies. */
const evaluationSetSchema = z.strictObject({
  name: z.string().min(1).max(64),
  kind: z.literal(evaluationKinds),
  file: cid,
  bytes: count,
  /** An agreed result beyond it holds the run's releases. */
  limit: z.union([z.strictObject({ atMost: count }), z.strictObject({ atLeast: count })]).exactOptional(),
});

/** Where the running means and variances of a batch normalization start in θ, and how many there are of each. */
const statisticsLayerSchema = z.strictObject({
  mean: z.int().min(0),
  variance: z.int().min(0),
  channels: count,
});
export type StatisticsLayer = z.infer<typeof statisticsLayerSchema>;

const runConfigSchema = z.strictObject({
  /** The format of the run. A setting that is added, taken away or means something else makes a new one. */
  protocol: z.literal([
    protocolVersion,
    sparesVersion,
    claimsVersion,
    strangersVersion,
    trustedVersion,
    fineTuningVersion,
  ]),
  /** 128 random bits in hex: two runs with the same settings are still two runs. */
  nonce: z.string().regex(/^[0-9a-f]{32}$/, 'expected 32 hex digits'),
  name: z.string().min(1).max(64),
  model: z.strictObject({
    /** The forward graph: an ONNX model without weights, as a blob. */
    graph: cid,
    bytes: count,
    /**
     * Weights that never train, as a blob: so many values, and so many bytes. Absent bytes: one flat vector of float32.
     * Otherwise the graph says on how many bits each weight is.
     */
    frozen: z
      .strictObject({ tensors: cid, values: largeCount, bytes: largeCount.exactOptional() })
      .exactOptional(),
  }),
  data: samplesSchema,
  /** Samples per micro-batch. */
  batch: z.int().min(1).max(65_536),
  /** The CID of θ₀'s bytes as a blob, and the seed that they are drawn from. Without one the blob is fetched. */
  initial: z.strictObject({
    tensors: cid,
    parameters: largeCount.max(blobSizeMax / Float32Array.BYTES_PER_ELEMENT),
    seed: z.string().min(1).max(64).exactOptional(),
    /** The founder drew θ₀ at random, so the blob has no pretrained weights. No rule reads it. */
    random: z.literal(true).exactOptional(),
  }),
  inner: z.strictObject({
    optimizer: optimizerSchema,
    learningRate: positive,
    /** Decoupled: a step shrinks a parameter by learningRate · weightDecay, whatever the optimizer. */
    weightDecay: z.number().min(0),
    /** In a run that weights by samples and has N of them, `weightDecay` is multiplied by √(this ÷ N). No rule reads it. */
    decaySamples: count.exactOptional(),
    /** Euclidean norm that a step's gradient is scaled down to. */
    clipNorm: positive,
    warmupRounds: z.int().min(0).max(1_000_000),
    schedule: scheduleSchema,
    /** Micro-batches whose gradients are averaged into one step. */
    accumulate: z.int().min(1).max(1_024),
  }),
  round: z.strictObject({
    /** Inner steps between two contributions of a peer. */
    steps: count,
    /**
     * Inner steps of a peer on top of a delta that is being certified. More of them waste less time, fewer lose less
     * to staleness. After `viewTimeoutMs` without a decision the peer trains on, whatever this says.
     */
    overlapSteps: z
      .int()
      .min(0)
      .max(2 ** 31),
    /** How long a ready quorum waits for the other members, ms. */
    graceMs: z.int().min(0).max(86_400_000),
    /** After this long a member is ready whatever it holds, ms. */
    durationMaxMs: z.int().min(100).max(86_400_000),
    /** First view timer after a final block, ms; ×1.5 per view since. Without a proposal peers wait less. */
    viewTimeoutMs: z.int().min(50).max(86_400_000),
  }),
  delta: z.strictObject({
    chunk: z.literal(4_096),
    /**
     * Most values that a delta may say of a chunk, and what a peer sends whose uplink carries it; a slower one sends
     * fewer, but never less than `kMin`.
     */
    k: z.int().min(1).max(1_024),
    kMin: z.int().min(1).max(1_024),
    /** Of each value, in every delta of the run. */
    bits: z.literal([1, 2, 4, 8]),
    /** β of error feedback: u = β·e + D, e is what the deltas so far have not said. */
    feedback: fraction,
    /**
     * ρ at the peak of the learning rate, with which it falls: peers train on from θ − ρ·e, in view of a part of what
     * their deltas have not said. Absent: 0.
     */
    ahead: fraction.exactOptional(),
    /**
     * Peers leave out of their deltas what they alone keep saying. With each block that has a peer's delta its shift
     * takes in `gain` of what the delta says otherwise than the others, and forgets `decay` of what it was. Costs a
     * peer one more vector of the parameters' size. Absent: none.
     */
    shift: z.strictObject({ gain: fraction, decay }).exactOptional(),
    /**
     * Streaming: a delta says every so many-th chunk only and its author's next one others, so that a round is a
     * smaller burst. So many deltas of a peer are about all of θ. Absent: each one is.
     */
    fragments: z.int().min(1).max(1_024).exactOptional(),
    /**
     * Second moments that all peers have in common: deltas say so many numbers about their authors' at about every
     * height divisible by `every`. Absent: each peer keeps its own.
     */
    moments: z.strictObject({ values: largeCount, every: count }).exactOptional(),
    /** Running statistics that deltas carry and blocks average (R129). Absent: each peer keeps its own. */
    statistics: z.array(statisticsLayerSchema).min(1).exactOptional(),
    /**
     * The parameters from this index on are a part that each peer trains for itself: deltas leave them out, and θ keeps
     * their first values. No rule reads it. Absent: all are shared.
     */
    localFrom: largeCount.exactOptional(),
    blobBytesMax: largeCount,
  }),
  aggregation: z.strictObject({
    rule: z.literal(aggregationRules),
    /** Divisor of a coordinate: max(Σ weights of its senders, κ · √(Σ squared weights of all)). */
    kappa: z.number().min(0).max(kappaMax),
    /** Guests together weigh at most this share of the members' weight. */
    guestShare: fraction,
    contributionsMax: z.int().min(1).max(256),
    /** What the deltas go through before the rule, in this order. Absent: nothing. */
    before: z.array(z.literal(preparations)).min(1).max(preparations.length).exactOptional(),
    /** Share of a block's deltas that may lie, where the rule must know. Absent: 0. */
    liars: positive.lt(0.5).exactOptional(),
    /** `text`: a contribution counts for the text behind it. `samples`: for its author's samples, as in FedAvg. Absent: members' count alike. */
    weights: z.literal(['text', 'samples']).exactOptional(),
  }),
  /**
   * Members score each other's deltas by what these do to the loss on their own held-out data. `weigh`: whose deltas do
   * harm weighs less. Absent: nobody scores.
   */
  scores: z.strictObject({ weigh: z.boolean() }).exactOptional(),
  /** Members measure the common model on these sets at each height divisible by `every`. Absent: on none. */
  evaluation: z
    .strictObject({ every: count, sets: z.array(evaluationSetSchema).min(1).max(evaluationSetsMax) })
    .exactOptional(),
  /** Outer step α from each round on; the first entry is for round 0. */
  outer: z
    .array(z.strictObject({ fromRound: z.int().min(0), step: z.number().positive() }))
    .min(1)
    .max(1_000),
  quorum: z.enum(['crash', 'byzantine']),
  founders: z.array(peerId).min(1).max(signersMax),
  /**
   * Keys that no peer runs with. Of founders and spares together a quorum reopens a run that has lost its own, so that
   * one of two founders can go on. Absent: more than two thirds of the founders do.
   */
  spares: z.array(peerId).min(1).max(signersMax).exactOptional(),
  /**
   * Each contribution says what its author promises to the people in its data. `asked`: at least that, or it does not
   * count; without a `unit`, for whichever. `null`: whatever it is, also nothing. Absent: contributions say nothing of it.
   */
  privacy: z
    .strictObject({
      asked: z
        .strictObject({ epsilon: positive, delta: positive.lt(1), unit: unit.exactOptional() })
        .nullable(),
    })
    .exactOptional(),
  /**
   * All peers trust each other: a guest's delta counts as much as a member's, none is clipped, and the voters are chosen
   * among those who train. `earlyStopping`: training pauses while no peer's validation loss improves. `minPeers`:
   * training starts once so many training peers are online. Absent: 1.
   */
  trusted: z.strictObject({ earlyStopping: z.boolean(), minPeers: count.exactOptional() }).exactOptional(),
  /** The run trains a part of a larger model: the id of the trunk's settings. No rule reads it. */
  partOf: cid.exactOptional(),
  /**
   * Peers train on study material where their data allow it, and add a KL loss to θ₀ on general prompts, with this weight.
   * No rule reads it. Absent: they train on their data as they are.
   */
  fineTuning: z.strictObject({ replay: positive }).exactOptional(),
  /** The peers, sorted, whose statistics are added by secure aggregation. Deltas are not masked, and no rule of the ledger reads it. */
  sites: z.array(peerId).min(3).max(20).exactOptional(),
  /** How many founders must sign an invitation. */
  invitationSignatures: z.int().min(1).max(64),
  membership: z.strictObject({
    /** Members that vote in one epoch. With more members a committee of so many votes, another one in each epoch. */
    votersMax: z.int().min(1).max(128),
    /** `crash` runs: a guest is a member once it is in so many certified rounds; 0: by invitation only. */
    earnedAfter: z.int().min(0).max(1_000_000),
    /** `crash` runs: a member retires that was in none of so many rounds; 0: never. */
    silentAfter: z.int().min(0).max(1_000_000),
    /** `crash` runs: when nothing was certified for so long, survivors may open a recovery, ms; 0: never. */
    stallMs: z
      .int()
      .min(0)
      .max(2 ** 31),
  }),
  /** A contribution may enter a block up to this many heights after its base. */
  lateHeights: z.int().min(1).max(16),
  /** Members keep the state of the last two heights divisible by this. */
  snapshotEvery: z.int().min(1).max(65_536),
  /** The run ends with the block of this height. */
  rounds: count,
});

/** The validated settings of a run. */
export type RunConfig = z.infer<typeof runConfigSchema>;
/** The same before validation: CIDs and peer ids are plain text. */
export type RunConfigInput = z.input<typeof runConfigSchema>;

const textLengthMax = 60;

/** A value in so few words that it fits into an error message. */
function inWords(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'string')
    return JSON.stringify(value.length > textLengthMax ? `${value.slice(0, textLengthMax)}…` : value);
  if (Array.isArray(value)) return `a list of ${value.length}`;
  return typeof value === 'object' && value !== null ? 'an object' : String(value);
}

const valueAt = (whole: unknown, path: readonly PropertyKey[]): unknown =>
  path.reduce<unknown>(
    (value, key) => (value as Record<PropertyKey, unknown> | null | undefined)?.[key],
    whole,
  );

/**
 * Lists what a zod error found as `key: expected …, got …`, so that the reader sees which key, what was expected and
 * (when the checked value is given) what came.
 */
export const describeIssues = (error: z.ZodError, checked?: unknown): string =>
  error.issues
    .map(({ code, path, message }) => {
      const expected = message.replace(/^Invalid (input|option): /, '').replace(/, received .*$/, '');
      const came =
        code === 'unrecognized_keys' || checked === undefined
          ? ''
          : `, got ${inWords(valueAt(checked, path))}`;
      return `${path.join('.') || '(whole)'}: ${expected}${came}`;
    })
    .join('; ');

/** Validates a run's settings; throws `RunConfigError` that names each bad key. */
export function parseRunConfig(value: unknown): RunConfig {
  const format = (value as { protocol?: unknown } | null)?.protocol;
  if (typeof format === 'number' && (format < protocolVersion || format > thisRelease.runFormat))
    throw new RunConfigError(otherFormat('This run', format, thisRelease.runFormat), {
      code: 'unknown-version',
      format,
    });
  const result = runConfigSchema.safeParse(value);
  if (!result.success)
    throw new RunConfigError(`Invalid run settings: ${describeIssues(result.error, value)}`, {
      code: 'invalid',
      issues: result.error.issues,
    });
  const run = result.data;
  const problem = problemBetween(run);
  if (problem) throw new RunConfigError(`Invalid run settings: ${problem}`, { code: 'invalid' });
  return run;
}

/** What is wrong with settings that are each right by itself. */
function problemBetween(run: RunConfig): string | undefined {
  const { founders, invitationSignatures, outer, rounds, delta } = run;
  const { schedule } = run.inner;
  if (new Set(founders).size !== founders.length) return 'founders: expected different peers';
  if (invitationSignatures > founders.length)
    return `invitationSignatures: expected at most ${founders.length} (the founders), got ${invitationSignatures}`;
  const starts = outer.map(({ fromRound }) => fromRound);
  const rises = starts.every((start, index) => index === 0 || start > (starts[index - 1] as number));
  if (starts[0] !== 0 || !rises) return `outer: expected rising fromRound that start at 0, got ${starts}`;
  if (schedule.kind === 'wsd' && schedule.decayRounds > rounds)
    return `inner.schedule.decayRounds: expected at most ${rounds} (the rounds), got ${schedule.decayRounds}`;
  const { contributionsMax } = run.aggregation;
  if ((run.trusted?.minPeers ?? 1) > contributionsMax)
    return `trusted.minPeers: expected at most ${contributionsMax} (the contributions of a round), got ${run.trusted?.minPeers}`;
  if ((delta.localFrom ?? 0) >= run.initial.parameters)
    return `delta.localFrom: expected less than ${run.initial.parameters} (the parameters), got ${delta.localFrom}`;
  if (delta.kMin > delta.k) return `delta.kMin: expected at most ${delta.k} (delta.k), got ${delta.kMin}`;
  return (
    problemOfFormat(run) ??
    problemOfStatistics(run) ??
    problemOfSpares(run) ??
    problemOfMembership(run) ??
    problemOfWeights(run) ??
    problemOfEvaluation(run) ??
    problemOfSites(run) ??
    problemOfPart(run)
  );
}

/** What decides about the format of a run. */
type FormatSettings = {
  readonly [Key in
    | 'spares'
    | 'privacy'
    | 'scores'
    | 'evaluation'
    | 'trusted'
    | 'partOf'
    | 'sites'
    | 'fineTuning']?: unknown;
} & {
  readonly delta?: Partial<RunConfigInput['delta']>;
  readonly data?: RunConfigInput['data'];
  readonly model?: Partial<RunConfigInput['model']>;
  readonly initial?: Partial<RunConfigInput['initial']>;
  readonly aggregation?: {
    readonly [Key in 'rule' | 'before' | 'liars' | 'weights']?: unknown;
  };
};

/** The largest number that settings before format 6 can have. */
const earlierCountMax = 2 ** 31;

/** Whether a run has a blob or a count that earlier formats cannot carry. */
function isLarge({ model, initial, delta }: FormatSettings): boolean {
  const { values = 0, bytes = 4 * values } = model?.frozen ?? {};
  const blobs = [4 * (initial?.parameters ?? 0), bytes];
  const counts = [values, delta?.blobBytesMax ?? 0, delta?.moments?.values ?? 0];
  return blobs.some(hasDigestLists) || counts.some((each) => each > earlierCountMax);
}

/** Whether a table has a setting that format 6 lacks. */
const isLaterTable = (data: FormatSettings['data']): boolean =>
  data?.kind === 'table' &&
  ((data.reading ?? data.patient ?? data.survival) !== undefined ||
    [data.label, ...data.columns].some((column) => 'missing' in column || 'nonnegative' in column));

/** The format that a run is founded with: that of the newest thing in its settings. */
export function formatFor(settings: FormatSettings): RunConfig['protocol'] {
  if (settings.fineTuning || settings.aggregation?.weights === 'samples') return fineTuningVersion;
  const { spares, privacy, scores, evaluation, trusted, partOf, delta, data, initial } = settings;
  if (settings.sites || isLaterTable(data)) return fineTuningVersion;
  const { rule = 'mean', before, liars, weights } = settings.aggregation ?? {};
  const hasNames = data?.kind === 'table' || (data?.kind === 'arrays' && data.classes !== undefined);
  if (
    trusted ||
    partOf ||
    delta?.localFrom ||
    delta?.statistics ||
    hasNames ||
    initial?.random ||
    isLarge(settings)
  )
    return trustedVersion;
  const isForStrangers = rule !== 'mean' || [before, liars, weights, scores, evaluation].some(Boolean);
  if (isForStrangers) return strangersVersion;
  if (privacy) return claimsVersion;
  return spares ? sparesVersion : protocolVersion;
}

/** Whether a run begins with the weights of a model that its founder supplied, instead of random ones. */
export const hasGivenWeights = ({ model, initial }: Pick<RunConfig, 'model' | 'initial'>): boolean =>
  model.frozen !== undefined || (initial.seed === undefined && !initial.random);

function problemOfFormat(run: RunConfig): string | undefined {
  const format = formatFor(run);
  return run.protocol === format
    ? undefined
    : `protocol: expected ${format}, as the newest of these settings needs, got ${run.protocol}`;
}

function problemOfStatistics({ delta, initial }: RunConfig): string | undefined {
  const ranges = (delta.statistics ?? [])
    .flatMap(({ mean, variance, channels }) =>
      [mean, variance].map((start) => ({ start, end: start + channels })),
    )
    .sort((a, b) => a.start - b.start);
  return ranges.some(({ end }, index) => end > (ranges[index + 1]?.start ?? initial.parameters))
    ? `delta.statistics: expected disjoint ranges within ${initial.parameters} parameters`
    : undefined;
}

/** Spares stand in for founders that are gone, and reopen nothing without a founder. */
function problemOfSpares({ quorum, founders, spares }: RunConfig): string | undefined {
  if (!spares) return undefined;
  const all = [...founders, ...spares];
  if (new Set(all).size !== all.length) return 'spares: expected different keys, none of them a founder';
  if (spares.length > founders.length)
    return `spares: expected at most ${founders.length} (as many as founders), got ${spares.length}`;
  // Of fewer a quorum is all of them.
  const least = quorum === 'crash' ? 3 : 4;
  return all.length < least || all.length > signersMax
    ? `spares: expected ${least} to ${signersMax} founders and spares together in a ${quorum} run, got ${all.length}: name another one`
    : undefined;
}

/** Nobody can verify a count, and a large one would outweigh every defense. */
function problemOfWeights({ aggregation, inner, scores, trusted }: RunConfig): string | undefined {
  const { weights, rule, before, liars } = aggregation;
  if (weights !== 'samples' && (inner.decaySamples || 'restarts' in inner.schedule))
    return 'aggregation.weights: inner.decaySamples and inner.schedule.restarts need samples.';
  return weights === 'samples' && (!trusted || rule !== 'mean' || before || liars || scores?.weigh)
    ? 'aggregation.weights: samples needs a trusted run without robust aggregation, because a peer can overstate its count. Use equal or text.'
    : undefined;
}

/** What is safe only where nobody lies. */
function problemOfMembership({ quorum, membership, trusted }: RunConfig): string | undefined {
  if (quorum === 'crash') return undefined;
  if (trusted) return 'trusted: expected none in a byzantine run';
  const keys = ['earnedAfter', 'silentAfter', 'stallMs'] as const;
  const set = keys.find((key) => membership[key] !== 0);
  return set && `membership.${set}: expected 0 in a byzantine run, got ${membership[set]}`;
}

function problemOfEvaluation({ evaluation }: RunConfig): string | undefined {
  const names = evaluation?.sets.map(({ name }) => name) ?? [];
  return new Set(names).size < names.length ? 'evaluation.sets: expected different names' : undefined;
}

function problemOfSites({ sites, data, privacy, scores }: RunConfig): string | undefined {
  if (!sites) return undefined;
  if (sites.some((site, at) => site <= (sites[at - 1] ?? '')))
    return 'sites: expected different peers, sorted';
  if (scores) return "sites: expected no scores, which publish measurements on one site's data";
  return data.kind !== 'table' || privacy
    ? 'sites: expected a table, and no differential privacy'
    : undefined;
}

/** A part's name is typed in commands and API requests, by people in any country. */
export const problemOfPartName = (name: string): string | undefined =>
  /^[a-z0-9][a-z0-9._-]{0,31}$/.test(name) && name !== 'trunk'
    ? undefined
    : 'expected up to 32 lower-case ASCII letters, digits, dots, hyphens and underscores, such as wolof, and not trunk';

function problemOfPart({ partOf, name }: RunConfig): string | undefined {
  const problem = partOf && problemOfPartName(name);
  return problem && `name: ${problem}`;
}

/** The canonical bytes of a run's settings: the blob that a newcomer fetches by the run's id. */
export const encodeRunConfig = (run: RunConfig): Uint8Array => encodeCbor(run);

/**
 * Reads settings that came from the network or the disk. The murmur that founded the run found them valid, so what this
 * one does not understand is another version's. Throws `DigestError`, or `RunConfigError` `unknown-version`.
 */
export function decodeRunConfig(bytes: Uint8Array): RunConfig {
  const value = decodeCbor(bytes);
  try {
    return parseRunConfig(value);
  } catch (error) {
    if (!(error instanceof RunConfigError) || error.code !== 'invalid') throw error;
    throw new RunConfigError(
      `Another version of murmur created this run, and murmur ${thisRelease.version} cannot read its ` +
        `settings (${error.message}). Use the same version as the founder.`,
      { ...error.facts, code: 'unknown-version' },
      { cause: error },
    );
  }
}

/** The run's id: the CID (codec raw, so that the settings are an ordinary blob) of its settings' bytes. */
export const runIdOf = (run: RunConfig): Cid => cidOfDigest(sha256(encodeRunConfig(run)));

/** The 32 bytes that stand for the run in signatures and headers. */
export const runDigest = (runId: Cid): Uint8Array => digestOfCid(runId);

/**
 * How a run makes its deltas, with what it means by a setting that it does not name. These meanings are for ever: a
 * version with a better default has it in `runDefaults`, from where it gets into the settings of new runs.
 */
export const deltaSettings = ({
  delta,
}: Pick<RunConfig, 'delta'>): RunConfig['delta'] & {
  readonly ahead: number;
  readonly fragments: number;
} => ({
  ahead: 0,
  fragments: 1,
  ...delta,
});

/** How long the blob of a run's frozen weights is. */
export const frozenBytes = ({
  values,
  bytes = 4 * values,
}: NonNullable<RunConfig['model']['frozen']>): number => bytes;

/** The outer step α of a round. */
export function outerStepAt(run: RunConfig, round: number): number {
  const entry = run.outer.findLast(({ fromRound }) => fromRound <= round);
  return (entry ?? (run.outer[0] as { step: number })).step;
}

/** What the work of a run is counted in. */
export const unitOf = ({ data }: Pick<RunConfig, 'data'>): 'tokens' | 'samples' => sampleKindOf(data).unit;

/** Tokens of one inner step (samples, where data is arrays). */
export const tokensPerStep = ({ data, batch, inner }: Pick<RunConfig, 'data' | 'batch' | 'inner'>): number =>
  batch * inner.accumulate * sampleKindOf(data).unitsPerSample(data);
