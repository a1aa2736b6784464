/**
 * What anybody with the run link sees: the run's settings and first state, every delta with its announcement, and the
 * blocks, from which all states follow. Attacks read this and nothing else.
 */
import type { Cid, PeerId } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import { deltaRules, execute, readDelta, type SparseDelta } from '@murmuration/delta';
import { initializeParameters, parametersOf, readModel } from '@murmuration/graph';
import type { CreatedRun } from '@murmuration/peer';
import type { Execution } from '@murmuration/protocol';

/** A delta and what its announcement says of it. */
export interface Sent extends EncodedDelta {
  readonly author: PeerId;
}

export interface ObservedRound {
  readonly sent: readonly Sent[];
  /** What the round's block makes of them. */
  readonly execution: Execution;
}

export interface Observed {
  readonly created: CreatedRun;
  readonly rounds: readonly ObservedRound[];
}

/** A delta with its meaning. */
export interface ReadSent extends Sent {
  /** What θ loses by it. */
  readonly change: SparseDelta;
  /** Its author's second moments; none in most rounds. */
  readonly moments: Float32Array;
}

/** θ₀, which every newcomer makes or fetches. */
export function firstState({ run, blobs }: CreatedRun): Float32Array {
  const { seed, tensors } = run.initial;
  const blob = (cid: Cid): Uint8Array => blobs.get(cid) ?? new Uint8Array();
  if (seed !== undefined) return initializeParameters(parametersOf(readModel(blob(run.model.graph))), seed);
  return new Float32Array(blob(tensors).slice().buffer);
}

/**
 * Each round's deltas, with the state that they start from in `theta`, which moves on to the next one when the next
 * round is asked for. In the end `theta` is the final state.
 */
export function* replay(
  { created, rounds }: Observed,
  theta: Float32Array,
): Generator<{ readonly round: number; readonly sent: readonly ReadSent[] }> {
  const rules = deltaRules(created.run, created.runId);
  for (const [round, { sent, execution }] of rounds.entries()) {
    const read = new Map(
      sent.map((each) => {
        const { delta, moments } = readDelta(each.bytes, rules, each);
        return [each.blob, { ...each, change: delta, moments }];
      }),
    );
    yield { round, sent: [...read.values()] };
    const changes = execution.inputs.map(({ blob }) => (read.get(blob) as ReadSent).change);
    execute(theta, execution, changes, rules);
  }
}
