/**
 * What single deltas do to the loss on held-out samples. A delta v moves θ by −v, so to first order the loss falls by g·v,
 * and one gradient g at θ tells it of any number of deltas.
 *
 * How far a loss falls says little where models and rounds differ. With signs by chance the same delta would change it by
 * √Σ(gⱼvⱼ)², so its effect is told in that unit. Noise has about 1 of it, for better or worse. What was learned from text has
 * several, for better or worse, also where the samples are of another language.
 */
import type { Cid } from '@murmuration/base';
import { heldOutInputs, type Inputs, type RunData } from '@murmuration/datasets';
import type { SparseDelta } from '@murmuration/delta';
import type { ExecutionInput, Executor } from '@murmuration/parameters';
import type { Schedule } from '@murmuration/training';
import { blobsRemembered, scoringBatchesMax, scoringShare, weightlessShare } from './defaults.ts';
import type { ScoredDelta } from './evaluator.ts';
import type { HeldOutGradients } from './held-out-gradient.ts';
import { repeatedIn } from './repeated-deltas.ts';

interface DeltaScoresInit {
  /** Absent where nothing can be measured, or nobody may hear of it. */
  readonly gradients: HeldOutGradients | undefined;
  readonly data: RunData;
  readonly executor: Pick<Executor, 'decode' | 'lately'>;
  readonly schedule: Pick<Schedule, 'start'>;
}

/** By how much a delta lowers the loss, in what chance would do; 0 where it does nothing. */
export function effectOf({ indices, values }: SparseDelta, gradient: Float32Array): number {
  let sum = 0;
  let squares = 0;
  for (let i = 0; i < values.length; i++) {
    const product = (gradient[indices[i] as number] as number) * (values[i] as number);
    sum += product;
    squares += product * product;
  }
  return squares > 0 && Number.isFinite(squares) ? sum / Math.sqrt(squares) : 0;
}

const middleOf = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[values.length >> 1] ?? 0;

export class DeltaScores {
  readonly #init: DeltaScoresInit;
  /** The first block that had a delta. */
  readonly #heights = new Map<Cid, number>();
  /** Where copies are looked for: nobody else knows it. */
  readonly #stretch = Math.random();
  #samples: AsyncIterator<Inputs, void> | undefined;
  #microBatches = 0;

  constructor(init: DeltaScoresInit) {
    this.#init = init;
  }

  /** Who repeats what one of these has said has not learned it. */
  noteBlock({ height, inputs }: Pick<ExecutionInput, 'height' | 'inputs'>): void {
    for (const { blob } of inputs) if (!this.#heights.has(blob)) this.#heights.set(blob, height);
    for (const blob of this.#heights.keys()) {
      if (this.#heights.size <= blobsRemembered) return;
      this.#heights.delete(blob);
    }
  }

  /** As `Engine.scoreDeltas`; `microBatches`: of all training so far. */
  async score(
    scored: readonly ScoredDelta[],
    blobs: ReadonlyMap<Cid, Uint8Array>,
    microBatches: number,
  ): Promise<readonly number[] | undefined> {
    const { gradients, data, schedule } = this.#init;
    if (!gradients) return undefined;
    this.#samples ??= heldOutInputs(data, gradients.inputs);
    const norm = middleOf(scored.map((delta) => delta.norm));
    let effects: readonly number[] | undefined;
    const job = gradients.measure({
      samples: this.#samples,
      batches: this.#batchesAfter(microBatches),
      use: (found) => {
        const deltas = this.#decode(scored, blobs);
        const repeated = this.#repeated(scored, deltas);
        effects = deltas.map((delta, index) => {
          const isEmpty = (scored[index] as ScoredDelta).norm < weightlessShare * norm;
          return isEmpty || repeated[index] ? 0 : effectOf(delta, found);
        });
      },
    });
    await schedule.start(job);
    return effects;
  }

  #decode(scored: readonly ScoredDelta[], blobs: ReadonlyMap<Cid, Uint8Array>): readonly SparseDelta[] {
    const { executor } = this.#init;
    return scored.map(
      ({ blob, author, base }) => executor.decode(blob, blobs.get(blob) as Uint8Array, author, base).delta,
    );
  }

  /** Which of them say nearly the same as one of another author in an earlier block. */
  #repeated(scored: readonly ScoredDelta[], deltas: readonly SparseDelta[]): readonly boolean[] {
    const others = this.#init.executor.lately().flatMap(({ blob, author, decoded }) => {
      const height = this.#heights.get(blob);
      return height === undefined ? [] : [{ author, height, delta: decoded.delta }];
    });
    const alike = repeatedIn(
      deltas,
      others.map(({ delta }) => delta),
      this.#stretch,
    );
    return scored.map(({ author, height }, index) =>
      (alike[index] ?? []).some((at) => {
        const other = others[at];
        return other !== undefined && other.author !== author && other.height < height;
      }),
    );
  }

  #batchesAfter(microBatches: number): number {
    const batches = Math.floor(scoringShare * (microBatches - this.#microBatches));
    this.#microBatches = microBatches;
    return Math.max(1, Math.min(scoringBatchesMax, batches));
  }
}
