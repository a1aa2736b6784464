/**
 * What all peers of a run agree on before it starts. Its dag-cbor bytes are hashed into the run's id, so a peer
 * that would change one number is in another run. Schedules are tables: nothing here needs a logarithm or a cosine
 * where it feeds the state root.
 */
import * as z from 'zod';
import { blobSizeMax } from './blob.ts';
import { probeSchema } from './probe-settings.ts';
import { runSamplesSchema } from './sample-kinds.ts';
import { cid, count, largeCount, peerId } from './schemas.ts';
import { studySchema } from './study-settings.ts';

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

/** So many sets a run may name: each contribution has room for their results. */
export const evaluationSetsMax = 8;

/** So many signatures fit into an opening. */
export const signersMax = 64;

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

/** Where a successor begins (R602). */
const followsSchema = z.strictObject({
  /** The predecessor, and the first run of the chain. */
  run: cid,
  origin: cid,
  /** Of the genesis block: one above `block`, the predecessor's last. */
  height: count,
  block: cid,
  /** θ and the encoded ledger state at genesis. */
  tensors: cid,
  state: z.base64url(),
  /** Of a roll-back: the round that `tensors` are from. */
  back: z.int().min(0).exactOptional(),
  /** Rounds up to `height` that are amendments, or were rolled back. */
  skipped: count,
  excluded: z.array(peerId).max(1_024),
  /** The hash of the network's secret, once an amendment has chosen one. */
  secret: cid.exactOptional(),
});

export const runConfigSchema = z.strictObject({
  /** The format of the run. A setting that is added, taken away or means something else makes a new one. */
  protocol: z.literal([1, 3, 4, 5, 6, 7, 8, 9, 10]),
  /** 128 random bits in hex: two runs with the same settings are still two runs. */
  nonce: z.string().regex(/^[0-9a-f]{32}$/, 'expected 32 hex digits'),
  /**
   * Takes the place of the run's id, and of its first founder's, in the seeds of training. Amendments may reorder
   * `founders`. No rule reads it.
   */
  seed: z.strictObject({ value: z.uint32(), founder: peerId }).exactOptional(),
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
  data: runSamplesSchema,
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
    k: z.int().min(1).max(4_096),
    kMin: z.int().min(1).max(4_096),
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
    /** A block's norm is clipped before it enters the history that bounds later ones (R120). Absent: it enters as it is. */
    clipHistory: z.literal(true).exactOptional(),
  }),
  /**
   * Members score each other's deltas by the effect on their own validation loss; `weigh` down-weights harmful peers.
   * Absent: no scoring.
   */
  scores: z.strictObject({ weigh: z.boolean() }).exactOptional(),
  /** Members evaluate the shared model on these sets at each height divisible by `every`. Absent: no evaluation. */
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
   * Offline recovery keys. A quorum of founders and spare keys can reopen a stalled run, so that one of two founders
   * can continue. Absent: reopening requires more than two thirds of the founders.
   */
  spares: z.array(peerId).min(1).max(signersMax).exactOptional(),
  /**
   * Each contribution declares its differential privacy guarantee. `asked` is the minimum accepted, for any privacy
   * unit unless it has a `unit`; `null` accepts any guarantee or none. Absent: nothing is declared.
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
   * training starts once so many training peers are online. Absent: 1. `alwaysOn`: peers that are always on hold the
   * votes, where there are any. `restoreBest`: a converged run's model is that of the best round (R157).
   */
  trusted: z
    .strictObject({
      earlyStopping: z.boolean(),
      minPeers: count.exactOptional(),
      alwaysOn: z.literal(true).exactOptional(),
      restoreBest: z.literal(true).exactOptional(),
    })
    .exactOptional(),
  /** Blocks compute the output layer from the sites' class sums (R160). Absent: it is trained by gradients alone. */
  probe: probeSchema.exactOptional(),
  /** The run trains a part of a larger model: the id of the trunk's settings. No rule reads it. */
  partOf: cid.exactOptional(),
  /**
   * Peers train on study material where their data allow it, and add a KL loss to θ₀ on general prompts, with this weight.
   * No rule reads it. Absent: they train on their data as they are.
   */
  fineTuning: z.strictObject({ replay: positive }).exactOptional(),
  /**
   * Local rules of training, by key, in place of their presets. No rule of the ledger reads it, and a peer ignores keys
   * that it does not know, so a later one needs no new format.
   */
  recipe: z
    .record(z.string().regex(/^[a-z][\w.]{0,63}$/), z.union([z.number(), z.boolean(), z.string().max(256)]))
    .refine((rules) => Object.keys(rules).length <= 256, 'expected at most 256 keys')
    .exactOptional(),
  /** The peers, sorted, whose gradients and statistics are added by secure aggregation. No rule of the ledger reads it. */
  sites: z.array(peerId).min(3).max(20).exactOptional(),
  /** The exact sums of a table's `sites`. No rule of the ledger reads it. Absent: their terms are checked only one by one. */
  study: studySchema.exactOptional(),
  /** Only members' deltas enter blocks, and members merge those of volunteers into their own (R701). */
  pools: z
    .strictObject({
      /** The shortest round: volunteers need the time. */
      roundMs: z.int().min(100).max(86_400_000),
      /** The most that uninvited volunteers weigh together, as a fraction of their pool. */
      anonymousShare: z.number().gt(0).lt(1),
    })
    .exactOptional(),
  /** Absent unless the run amends another. */
  follows: followsSchema.exactOptional(),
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
/** A run's settings before validation, with CIDs and peer ids as plain strings. */
export type RunConfigInput = z.input<typeof runConfigSchema>;
