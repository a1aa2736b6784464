/**
 * θ_local between the engine and a trainer. An order begins with what is in the file `parameters`, and its answer lies in
 * `trained`. Blocks, deltas and snapshots change θ_local meanwhile: then the difference between the two files is added.
 */
import { closeSync, openSync } from 'node:fs';
import { EngineError } from '@murmuration/base';
import {
  copyVector,
  type FileVector,
  mergeTrained,
  type ShardRunner,
  type Vector,
} from '@murmuration/parameters';
import { diskError } from '@murmuration/trainer';
import type { OptimizerMemory } from '../optimizers/optimizer.ts';
import type { SharedVectors } from '../steps/learner.ts';
import type { TrainerMoments } from './trainer-moments.ts';

export interface VectorFiles {
  readonly parameters: string;
  readonly trained: string;
  /** Absent where the run shares no second moments. */
  readonly moments?: string;
}

interface VectorsInit {
  readonly files: VectorFiles;
  readonly memory: OptimizerMemory;
  readonly runner: ShardRunner;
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

  /**
   * Has `give` tell an order, which the trainer begins at once. What it must read is in the files before; where it goes on
   * with what it has, they are written while it trains.
   */
  begin<Answer>(give: (changes: Changes) => Answer): Answer {
    const changes = this.#changes;
    this.#changes = none;
    this.#isGivenUp = false;
    const write = (): void => this.#write(this.#init.memory.parameters);
    if (changes.moments) this.#init.moments?.write();
    if (changes.changed) write();
    const answer = give(changes);
    if (!changes.changed) write();
    return answer;
  }

  /** Gives the trainer others, which are not trained: the next order begins with θ_local again. */
  lend(parameters: Vector): void {
    this.note({ changed: true, fresh: false, moments: false });
    this.#write(parameters);
  }

  /**
   * Takes in what an order has trained, unless that leads on from what was given up. Shards that are not finite are left
   * out, so θ_local must be reset then. `hasMoments`: the order asked for second moments.
   */
  takeIn(steps: number, hasMoments = true): 'taken' | 'given-up' | 'not-finite' {
    if (this.#isGivenUp) return 'given-up';
    if (steps === 0) return 'taken';
    const { files, memory, runner, moments } = this.#init;
    const merge = (trained: FileVector, start?: FileVector): boolean =>
      mergeTrained(runner, { local: memory.parameters, trained, start });
    const wasFinite = this.#withFile(files.trained, 'r', (trained) =>
      this.#changes.changed
        ? this.#withFile(files.parameters, 'r', (start) => merge(trained, start))
        : merge(trained),
    );
    if (!wasFinite) return 'not-finite';
    memory.step += steps;
    if (!this.#changes.moments) moments?.answered(hasMoments);
    return 'taken';
  }

  #write(values: Vector): void {
    this.#withFile(this.#init.files.parameters, 'r+', (file) => copyVector(this.#init.runner, values, file));
  }

  /** Throws `TrainerError` `disk`, `disk-full`: the trainer then starts again, with new files. */
  #withFile<Result>(path: string, flags: 'r' | 'r+', use: (file: FileVector) => Result): Result {
    let descriptor: number | undefined;
    try {
      descriptor = openSync(path, flags);
      return use({ descriptor, path, length: this.#init.memory.parameters.length });
    } catch (error) {
      throw diskError(
        error instanceof EngineError ? (error.cause ?? error) : error,
        flags === 'r' ? 'read' : 'write',
        path,
      );
    } finally {
      if (descriptor !== undefined) closeSync(descriptor);
    }
  }
}
