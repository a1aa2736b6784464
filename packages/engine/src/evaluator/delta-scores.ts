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
import type { DeltaReader, ScoredDelta } from '@murmuration/delta';
import type { Schedule } from '@murmuration/training';
import { scoringBatchesMax, scoringShare } from './defaults.ts';
import type { HeldOutGradients } from './held-out-gradient.ts';

interface DeltaScoresInit {
  /** Absent where nothing can be measured, or nobody may hear of it. */
  readonly gradients: HeldOutGradients | undefined;
  readonly data: RunData;
  readonly reader: Pick<DeltaReader, 'score'>;
  readonly schedule: Pick<Schedule, 'start'>;
}

export class DeltaScores {
  readonly #init: DeltaScoresInit;
  #samples: AsyncIterator<Inputs, void> | undefined;
  #microBatches = 0;

  constructor(init: DeltaScoresInit) {
    this.#init = init;
  }

  /** As `Engine.scoreDeltas`; `microBatches`: of all training so far. */
  async score(
    scored: readonly ScoredDelta[],
    blobs: ReadonlyMap<Cid, Uint8Array>,
    microBatches: number,
  ): Promise<readonly number[] | undefined> {
    const { gradients, data, reader, schedule } = this.#init;
    if (!gradients) return undefined;
    this.#samples ??= heldOutInputs(data, gradients.inputs);
    let effects: readonly number[] | undefined;
    const job = gradients.measure({
      samples: this.#samples,
      batches: this.#batchesAfter(microBatches),
      use: (found) => {
        effects = reader.score(scored, blobs, found);
      },
    });
    await schedule.start(job);
    return effects;
  }

  #batchesAfter(microBatches: number): number {
    const batches = Math.floor(scoringShare * (microBatches - this.#microBatches));
    this.#microBatches = microBatches;
    return Math.max(1, Math.min(scoringBatchesMax, batches));
  }
}
