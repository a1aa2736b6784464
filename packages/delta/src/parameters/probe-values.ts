/** A peer's side of a probe's state, which is the end of θ. */

import { type Cid, nameBlob, type PeerId, type ProbeSettings, type RunConfig } from '@murmuration/base';
import { encodeShard, joinShards } from '../encode.ts';
import { probeIn } from '../execute.ts';
import { headerOf } from '../header.ts';
import { classSumsIn, recordCount } from '../probe/class-sums.ts';
import { type ProbeMessage, writeMessage } from '../probe/message.ts';
import { probeAfter } from '../probe/rule.ts';
import { shardCount } from '../shards.ts';
import type { DeltaReader, ReadInput } from './delta-reader.ts';
import { type EncodedDelta, forEachOverwritten, type Head } from './parameters.ts';
import type { ExecutionInput } from './replicated-parameters.ts';
import { shardAt } from './shards/sharded.ts';
import type { SparseShards } from './shards/sparse.ts';
import { placeValues, valuesIn } from './shards/whole-vectors.ts';

/** A copy of the state after a block, by default the newest. Throws as `stepsSince`. */
export function probeValuesOf(
  head: Head,
  { state }: ProbeSettings,
  block: Cid = head.position.block,
): Float32Array {
  const { runner, parameters } = head;
  const values = valuesIn(runner, parameters, { start: state, end: parameters.length });
  forEachOverwritten(head, block, (index, value) => {
    if (index >= state) values[index - state] = value;
  });
  return values;
}

/** What an execution's messages write into θ. Throws as `stepsSince`. */
export function probeValuesAfter(
  head: Head,
  run: RunConfig,
  { parent }: ExecutionInput,
  inputs: readonly ReadInput[],
): SparseShards {
  const probe = probeIn(
    inputs.map(({ delta }) => delta),
    run,
  );
  if (!probe) return [];
  const { settings, messages } = probe;
  const { indices, values } = probeAfter(settings, probeValuesOf(head, settings, parent), messages);
  return placeValues(indices, values);
}

/** A delta that only carries a message. The head does not track it: its author sends the message again until θ shows it. */
export function encodeMessage(
  { parameters: { length }, position }: Head,
  { run, hash }: DeltaReader,
  from: { readonly runDigest: Uint8Array; readonly self: PeerId; readonly message: ProbeMessage },
): EncodedDelta {
  const { runDigest, self, message } = from;
  const { block: base, height: baseHeight } = position;
  const shards = Array.from({ length: shardCount(length) }, (_, index) => {
    const { start, end } = shardAt(index, length);
    return encodeShard(new Float32Array(end - start), run.delta, start);
  });
  const header = headerOf(runDigest, { author: self, base });
  const bytes = joinShards(shards, length, header, run.delta, undefined, undefined, writeMessage(message));
  const sums = message.kind === 'sums' && message.added;
  const records = sums && run.probe ? recordCount(classSumsIn(sums, run.probe), run.probe) : 0;
  const work = { norm: 1, tokens: Math.max(1, Math.round(records)), steps: 1, loss: 0 };
  return { blob: nameBlob(bytes, hash).cid, bytes, base, baseHeight, ...work, probe: message.kind };
}
