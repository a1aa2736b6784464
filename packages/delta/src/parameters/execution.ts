import { type Cid, EngineError, FactError } from '@murmuration/base';
import type { Blobs, DeltaReader, ReadInput, SaidMoments } from './delta-reader.ts';
import { type Head, noStep, type OuterStep, type OwnInclusion } from './parameters.ts';
import { probeValuesAfter } from './probe-values.ts';
import type { ExecutionInput } from './replicated-parameters.ts';
import { statisticsAfter } from './running-statistics.ts';
import { encodedOf, type Mean } from './shards/sparse.ts';
import { meanOf } from './shift.ts';

/** A block whose deltas are validated and weighed. */
export interface PlannedBlock {
  readonly step: OuterStep;
  readonly inputs: readonly ReadInput[];
  /** What a shift learns from. */
  readonly mean: Mean;
  readonly moments: readonly SaidMoments[];
}

/** Runs `work`, and reports invalid deltas or weights as `EngineError` `bad-blob`. */
export function blaming<Result>({ height }: ExecutionInput, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    if (error instanceof EngineError || !(error instanceof FactError)) throw error;
    throw new EngineError(
      `Cannot apply the block at height ${height}: ${error.message}`,
      { code: 'bad-blob', height },
      { cause: error },
    );
  }
}

/** What a block does to θ of its parent. Throws `EngineError` `unknown-parent`, `missing-blob`, `bad-blob`. */
export function planBlock(
  head: Head,
  reader: DeltaReader,
  execution: ExecutionInput,
  blobs: Blobs,
): PlannedBlock {
  return blaming(execution, () => {
    const { all, heard } = reader.readBlock(execution, blobs);
    const { kappa, outerStep } = execution;
    const inputs = heard.map(({ delta, clip, weight }) => ({ delta: encodedOf(delta), clip, weight }));
    const values = (reader.run.probe ? probeValuesAfter : statisticsAfter)(head, reader.run, execution, all);
    return {
      step: all.length > 0 ? { update: { inputs, kappa }, outerStep, values } : noStep,
      inputs: all,
      mean: meanOf(inputs),
      moments: heard.map(({ author, weight, delta }) => ({ author, weight, moments: delta.moments })),
    };
  });
}

/** The inputs of a block that are among some blobs. */
export const ownIn = ({ inputs }: PlannedBlock, ours: ReadonlySet<Cid>): OwnInclusion[] =>
  inputs
    .filter(({ blob }) => ours.has(blob))
    .map(({ blob, clip, delta }) => ({ blob, clip, decoded: encodedOf(delta) }));
