/**
 * The one way from a block to θ, for whoever computes it: the engine, a replay of the ledger, the simulator. Read each
 * delta with the header that it must have, weigh and clip it, make one change of all, take an outer step, name the
 * state.
 */

import {
  type Cid,
  nameVector,
  type ProbeSettings,
  peerIdOf,
  type RunConfig,
  runDigest,
  type StatisticsLayer,
} from '@murmuration/base';
import { aggregate, applyUpdate, revertUpdate } from './aggregate.ts';
import { averageStatistics } from './average-statistics.ts';
import { type DecodedDelta, decodeDelta } from './decode.ts';
import { type DeltaLimits, type DeltaOrigin, deltaLimits, headerOf } from './header.ts';
import { type AuthoredMessage, probeAfter } from './probe/rule.ts';
import type { AggregationChoice, WeightedDelta } from './rules/aggregator.ts';
import { assign, gather, type SparseDelta, type SparseVector } from './sparse-delta.ts';
import { statisticsIndices } from './statistics.ts';

/** What a run says of its deltas and of what blocks make of them. */
export interface DeltaRules {
  readonly runDigest: Uint8Array;
  readonly limits: DeltaLimits;
  /** How many deltas become one; the mean unless given. */
  readonly aggregation?: AggregationChoice;
}

/** What a block says of its deltas, and how far θ goes. */
export interface ExecutedBlock {
  /** The block before it. */
  readonly parent: string;
  /** Of each delta, in the order in which they are summed. */
  readonly inputs: readonly Pick<WeightedDelta, 'clip' | 'weight'>[];
  readonly kappa: number;
  readonly outerStep: number;
}

export const deltaRules = (run: RunConfig, runId: Cid): DeltaRules => ({
  runDigest: runDigest(runId),
  limits: deltaLimits(run),
  aggregation: run.aggregation,
});

/** Decodes bytes that must be a delta of this run, author and base. Throws `DeltaError`. */
export const readDelta = (
  bytes: Uint8Array,
  { runDigest, limits }: DeltaRules,
  origin: DeltaOrigin,
): DecodedDelta => decodeDelta(bytes, { ...limits, expected: headerOf(runDigest, origin) });

/** θ after a block: its name, and what `revertUpdate` needs to take the block back. */
export interface Executed {
  readonly tensors: Cid;
  readonly undo: SparseVector;
}

/** The running statistics of a run that shares them, and those in each input of a block. */
interface BlockStatistics {
  readonly layers: readonly StatisticsLayer[];
  readonly sent: readonly Float32Array[];
}

/** `execute`'s `statistics` for the decoded inputs of a block. */
export const statisticsIn = (
  decoded: readonly Pick<DecodedDelta, 'statistics'>[],
  { limits: { statistics: layers } }: DeltaRules,
): BlockStatistics | undefined =>
  layers && decoded.some(({ statistics }) => statistics.length > 0)
    ? { layers, sent: decoded.map(({ statistics }) => statistics) }
    : undefined;

/** A run's probe, and the messages for it in the inputs of a block. */
interface BlockProbe {
  readonly settings: ProbeSettings;
  readonly messages: readonly AuthoredMessage[];
}

/** `execute`'s `probe` for the decoded inputs of a block; absent if none has a message. */
export function probeIn(
  decoded: readonly Pick<DecodedDelta, 'header' | 'probe'>[],
  { probe: settings }: Pick<RunConfig, 'probe'>,
): BlockProbe | undefined {
  const messages = decoded.flatMap(({ header, probe: message }) =>
    message ? [{ author: peerIdOf(header.author), message }] : [],
  );
  return settings && messages.length > 0 ? { settings, messages } : undefined;
}

function averagedStatistics(
  theta: Float32Array,
  { inputs, outerStep }: ExecutedBlock,
  { layers, sent }: BlockStatistics,
  aggregation: AggregationChoice | undefined,
): SparseVector {
  const indices = statisticsIndices(layers);
  const current = gather(theta, indices).values;
  const weighted = inputs.map(({ weight }, index) => ({ weight, statistics: sent[index] as Float32Array }));
  return { indices, values: averageStatistics(current, weighted, layers, { ...aggregation, outerStep }) };
}

/** Writes values into θ, and returns `undo` with their old ones. */
function overwrite(theta: Float32Array, { indices, values }: SparseVector, undo: SparseVector): SparseVector {
  const current = gather(theta, indices).values;
  assign(theta, { indices, values });
  const length = indices.length + undo.indices.length;
  const both = { indices: new Uint32Array(length), values: new Float32Array(length) };
  both.indices.set(indices);
  both.indices.set(undo.indices, indices.length);
  both.values.set(current);
  both.values.set(undo.values, indices.length);
  return both;
}

/**
 * Makes θ that of the next block, in place; `deltas` are what the blobs of its inputs say, in their order. Throws
 * `DeltaError` `bad-input`, and leaves θ as it was.
 */
export function execute(
  theta: Float32Array,
  block: ExecutedBlock,
  deltas: readonly SparseDelta[],
  by: {
    readonly aggregation?: AggregationChoice | undefined;
    readonly statistics?: BlockStatistics | undefined;
    readonly probe?: BlockProbe | undefined;
    readonly hash?: (bytes: Uint8Array) => Uint8Array;
    /** In place of `aggregate`. */
    readonly aggregate?: typeof aggregate | undefined;
  },
): Executed {
  const { parent, inputs, kappa, outerStep } = block;
  const weighted = inputs.map(({ clip, weight }, index) => ({
    delta: deltas[index] as SparseDelta,
    clip,
    weight,
  }));
  const update = (by.aggregate ?? aggregate)(weighted, {
    ...by.aggregation,
    parent,
    kappa,
    length: theta.length,
  });
  const { probe, statistics } = by;
  const probed = probe && probeAfter(probe.settings, theta.subarray(probe.settings.state), probe.messages);
  const stepped = applyUpdate(theta, update, outerStep);
  const replaced = statistics ? averagedStatistics(theta, block, statistics, by.aggregation) : probed;
  const undo = replaced ? overwrite(theta, replaced, stepped) : stepped;
  try {
    return { tensors: nameVector(theta, by.hash).cid, undo };
  } catch (error) {
    revertUpdate(theta, undo);
    throw error;
  }
}
