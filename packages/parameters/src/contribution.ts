import {
  assert,
  deltaSettings,
  digestOfCid,
  EngineError,
  type EngineErrorCode,
  nameBlob,
  type PeerId,
  publicKeyOf,
  type RunConfig,
  tokensPerStep,
} from '@murmuration/base';
import { chunkLength, DeltaError, deltaNorm, encodeDelta, type VectorSource } from '@murmuration/delta';
import { sentMax } from './defaults.ts';
import type { DeltaReader } from './delta-reader.ts';
import type { EncodedDelta } from './parameters.ts';
import { type Fragment, gatherTrained, type Head, message, send } from './parameters.ts';
import { statisticsToSend } from './running-statistics.ts';
import type { CoordinateRange } from './vectors/array-loops.ts';

/** What the trainer counts for the next delta. */
export interface DeltaCounters {
  stepsSinceEncode: number;
  /** Sum of the losses since the last encode. */
  lossSum: number;
  /** Tokens since then beyond those of the run's steps: a trainer may take more, and padding does not count. */
  moreTokens?: number;
  /** The part of θ whose turn it is in the next delta, where the run has several. */
  fragment: number;
  /** Steps in deltas that were made without noise. */
  stepsWithoutNoise: number;
}

function isZero({ length, chunk }: VectorSource): boolean {
  for (let start = 0; start < length; start += chunkLength)
    if (chunk(start, Math.min(start + chunkLength, length)).some((value) => value !== 0)) return false;
  return true;
}

/** The fragment whose turn it is, or the next one after it that has anything to say. */
function fragmentOf(residual: Float32Array, turn: number, count: number): Fragment {
  const fragments = Array.from({ length: count }, (_, offset) => ({ index: (turn + offset) % count, count }));
  const said = fragments.find((fragment) => !isZero(message(residual, fragment)));
  return said ?? { index: turn % count, count };
}

/** Why no delta can be made at this head now. */
function hindrance({ position, sent }: Head, counters: DeltaCounters): EngineError | undefined {
  const earlier = sent.find(({ delta }) => delta.base === position.block);
  if (earlier)
    return new EngineError(`delta ${earlier.delta.blob} from block ${position.block} was already sent`, {
      code: 'already-sent',
      blob: earlier.delta.blob,
    });
  if (sent.length >= sentMax)
    return new EngineError(`expected at most ${sentMax} pending deltas`, {
      code: 'already-sent',
      sent: sent.length,
    });
  if (counters.stepsSinceEncode === 0)
    return new EngineError('expected inner steps since the last encode, got none', {
      code: 'nothing-to-encode',
    });
  return undefined;
}

function codeOf({ code }: DeltaError): EngineErrorCode {
  if (code === 'zero') return 'nothing-to-encode';
  return code === 'not-finite' ? 'not-finite' : 'internal';
}

/**
 * Makes a delta of what was trained since the last one, at the head, which is on its way from now on. The coordinates
 * `kept` are not among its sparse values.
 * Counts steps anew. Throws `EngineError` `already-sent`, `nothing-to-encode`, `not-finite`.
 */
export function encodeTrained(
  head: Head,
  counters: DeltaCounters,
  reader: DeltaReader,
  from: {
    readonly run: RunConfig;
    readonly runDigest: Uint8Array;
    readonly self: PeerId;
    readonly kept: readonly CoordinateRange[];
    readonly k: number;
    readonly moments: { say(height: number): Float32Array | undefined } | undefined;
    /** Keeps that so many steps are given away, before they are; gives ε of all so far. Throws `budget-spent`. */
    readonly pay?: ((steps: number) => number) | undefined;
  },
): EncodedDelta {
  const { run, runDigest, self, kept, k, moments, pay } = from;
  const { bits, k: kMax, kMin, fragments } = deltaSettings(run);
  assert(k >= kMin && k <= kMax, `k from ${kMin} to ${kMax}, got ${k}`);
  assert(head.parameters.length === run.initial.parameters, 'all of θ: a delta covers every coordinate');
  const problem = hindrance(head, counters);
  if (problem) throw problem;
  const { block: base, height: baseHeight } = head.position;
  const spent = pay?.(counters.stepsSinceEncode);
  gatherTrained(head, kept);
  try {
    const header = { runDigest, base: digestOfCid(base), author: publicKeyOf(self) };
    const said = moments?.say(baseHeight);
    const count = Math.min(fragments, Math.ceil(head.residual.length / chunkLength));
    const fragment = fragmentOf(head.residual, counters.fragment, count);
    // With differential privacy only the noised gradients may leave.
    const statistics = pay ? undefined : statisticsToSend(head, run);
    const bytes = encodeDelta(message(head.residual, fragment), header, { k, bits }, said, statistics);
    const { cid: blob } = nameBlob(bytes, reader.hash);
    const { delta: decoded } = reader.decode(blob, bytes, self, base);
    const norm = deltaNorm(decoded);
    const steps = counters.stepsSinceEncode;
    const tokens = Math.max(1, steps * tokensPerStep(run) + (counters.moreTokens ?? 0));
    const told = spent === undefined ? { loss: counters.lossSum / steps } : { loss: 0, spent };
    const delta = { blob, bytes, base, baseHeight, norm, tokens, steps, ...told };
    send(head, { delta, decoded });
    if (spent === undefined) counters.stepsWithoutNoise += steps;
    counters.stepsSinceEncode = 0;
    counters.lossSum = 0;
    counters.moreTokens = 0;
    counters.fragment = (fragment.index + 1) % count;
    return delta;
  } catch (error) {
    if (!(error instanceof DeltaError)) throw error;
    throw new EngineError(error.message, { code: codeOf(error) }, { cause: error });
  }
}
