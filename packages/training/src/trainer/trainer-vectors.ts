/** What a trainer must be told of θ_local and its optimizer before an order, and what counts of its reply. */
import type { Vector } from '@murmuration/delta';
import type { SharedVectors } from '../steps/learner.ts';
import type { LocalFile } from './local-file.ts';
import type { TrainerMoments } from './trainer-moments.ts';

export interface VectorFiles {
  readonly parameters: string;
  readonly trained: string;
  /** Absent where the run shares no second moments. */
  readonly moments?: string;
}

interface VectorsInit {
  readonly local: LocalFile;
  readonly memory: { step: number };
  readonly moments: TrainerMoments | undefined;
}

/** What the trainer has to hear of before its next steps. */
export interface Changes {
  readonly changed: boolean;
  readonly fresh: boolean;
  readonly moments: boolean;
}

const none: Changes = { changed: false, fresh: false, moments: false };

export class TrainerVectors implements SharedVectors {
  readonly isRemote = false;
  readonly #init: VectorsInit;
  #changes: Changes = { ...none, changed: true };
  /** Whether what is being trained leads on from what was given up. */
  #isGivenUp = false;

  constructor(init: VectorsInit) {
    this.#init = init;
  }

  async pull(): Promise<void> {}

  push(what: 'parameters' | 'moments' | 'all'): void {
    this.note({ changed: what !== 'moments', moments: what === 'moments', fresh: what === 'all' });
  }

  discard(): void {
    this.#isGivenUp = true;
  }

  /** The trainer has not heard of these, or has forgotten them. */
  note({ changed, fresh, moments }: Changes): void {
    const before = this.#changes;
    this.#changes = {
      changed: before.changed || changed,
      fresh: before.fresh || fresh,
      moments: (before.moments || moments) && !fresh,
    };
  }

  /** Prepares the files for an order. `end` must follow. */
  begin(): Changes {
    const changes = this.#changes;
    if (changes.moments) this.#init.moments?.write();
    this.#init.local.lend();
    this.#changes = none;
    this.#isGivenUp = false;
    return changes;
  }

  /** Gives the trainer others, which are not trained: the next order begins with θ_local again. */
  lend(parameters: Vector): void {
    this.note({ changed: true, fresh: false, moments: false });
    this.#init.local.lendOthers(parameters);
  }

  /**
   * Takes in what an order has trained, unless that leads on from what was given up. Shards that are not finite are left
   * out, so θ_local must be reset then. `hasMoments`: the order asked for second moments.
   */
  takeIn(steps: number, hasMoments = true, isMovable = false): 'taken' | 'given-up' | 'not-finite' {
    if (this.#isGivenUp || steps === 0) {
      this.end();
      return this.#isGivenUp ? 'given-up' : 'taken';
    }
    const { local, memory, moments } = this.#init;
    if (!local.take(isMovable)) return 'not-finite';
    memory.step += steps;
    if (!this.#changes.moments) moments?.answered(hasMoments);
    return 'taken';
  }

  end(): void {
    this.#init.local.release();
  }
}
