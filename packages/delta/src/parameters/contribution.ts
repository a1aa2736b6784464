import {
  assert,
  deltaSettings,
  EngineError,
  type EngineErrorCode,
  nameBlob,
  type PeerId,
  type RunConfig,
  tokensPerStep,
} from '@murmuration/base';
import { chunkLength } from '../defaults.ts';
import { type EncodedShard, joinShards } from '../encode.ts';
import { DeltaError } from '../errors.ts';
import { type DeltaSettings, headerOf } from '../header.ts';
import { type ProbeMessage, writeMessage } from '../probe/message.ts';
import { sentMax } from './defaults.ts';
import type { DeltaReader } from './delta-reader.ts';
import { type EncodedDelta, gatherTrained, type Head, noteSent, type TrainingHead } from './parameters.ts';
import { extrapolate, mergePool, type PooledDelta } from './pool/merge.ts';
import { statisticsToSend } from './running-statistics.ts';
import { runPass } from './shards/sharded.ts';
import { encodedOf } from './shards/sparse.ts';
import type { Fragment } from './shards/tasks.ts';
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

/** Gathers, and encodes the fragment whose turn it is, or the next one after it that has anything to say. */
function encodeFragment(
  head: TrainingHead,
  kept: readonly CoordinateRange[],
  settings: DeltaSettings,
  { index: turn, count }: Fragment,
): { readonly index: number; readonly shards: readonly EncodedShard[] } {
  const { runner, residual, local } = head;
  for (let offset = 0; ; offset++) {
    const index = (turn + offset) % count;
    const encoding = { settings, fragment: { index, count } };
    const shards =
      offset === 0
        ? gatherTrained(head, kept, encoding)
        : runPass(runner, 'encode', { residual, local }, () => ({ ...encoding, ahead: head.ahead }));
    if (offset === count - 1 || shards.some((shard) => shard.count > 0)) return { index, shards };
  }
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
  head: TrainingHead,
  counters: DeltaCounters,
  reader: DeltaReader,
  from: {
    readonly run: RunConfig;
    readonly runDigest: Uint8Array;
    readonly self: PeerId;
    readonly kept: readonly CoordinateRange[];
    readonly k: number;
    /** Scales what was trained, in a run without pools. */
    readonly gain?: number | undefined;
    /** Volunteers' deltas, which are merged in. */
    readonly pool?: readonly PooledDelta[] | undefined;
    readonly moments: { say(height: number): Float32Array | undefined } | undefined;
    /** Keeps that so many steps are given away, before they are; gives ε of all so far. Throws `budget-spent`. */
    readonly pay?: ((steps: number) => number) | undefined;
    readonly probe?: ProbeMessage | undefined;
    /** Throws if the delta must not leave. What was trained must then be given up. */
    readonly check?: ((norm: number, steps: number) => void) | undefined;
  },
): EncodedDelta {
  const { run, runDigest, self, kept, k, moments, pay, pool = [], probe } = from;
  const { bits, k: kMax, kMin, fragments } = deltaSettings(run);
  assert(k >= kMin && k <= kMax, `k from ${kMin} to ${kMax}, got ${k}`);
  const problem = hindrance(head, counters);
  if (problem) throw problem;
  const { block: base, height: baseHeight } = head.position;
  const spent = pay?.(counters.stepsSinceEncode);
  try {
    extrapolate(head, kept, run.pools ? run.round.steps / counters.stepsSinceEncode : (from.gain ?? 1));
    const header = headerOf(runDigest, { author: self, base });
    const said = mergePool(head, kept, reader, pool, moments?.say(baseHeight));
    const count = Math.min(fragments, Math.ceil(head.residual.length / chunkLength));
    const fragment = encodeFragment(head, kept, { k, bits }, { index: counters.fragment, count });
    // With differential privacy only the noised gradients may leave.
    const statistics = pay ? undefined : statisticsToSend(head, run);
    const message = probe && writeMessage(probe);
    const bytes = joinShards(
      fragment.shards,
      head.residual.length,
      header,
      { k, bits },
      said,
      statistics,
      message,
    );
    const { cid: blob } = nameBlob(bytes, reader.hash);
    const decoded = reader.read(blob, bytes, self, base);
    const { norm } = decoded;
    const steps = counters.stepsSinceEncode;
    from.check?.(norm, steps);
    const tokens = Math.max(1, steps * tokensPerStep(run) + (counters.moreTokens ?? 0));
    const told = spent === undefined ? { loss: counters.lossSum / steps } : { loss: 0, spent };
    const delta = {
      blob,
      bytes,
      base,
      baseHeight,
      norm,
      tokens,
      steps,
      ...told,
      ...(probe && { probe: probe.kind }),
    };
    noteSent(head, { delta, decoded: encodedOf(decoded) });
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
