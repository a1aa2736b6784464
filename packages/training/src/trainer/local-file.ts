/**
 * θ_local beside a trainer. It is the file `parameters` itself, so an order begins without a copy. While the trainer
 * works from that file, blocks wait in a list. For any other change θ_local moves to a spare file, until the next order.
 */
import { closeSync, fstatSync, openSync, renameSync } from 'node:fs';
import { EngineError } from '@murmuration/base';
import {
  type Addend,
  copyVector,
  type FileVector,
  type LocalBorrower,
  mergeTrained,
  type ShardRunner,
  type Vector,
} from '@murmuration/delta';
import { diskError as engineDiskError } from '@murmuration/system';
import { diskError } from '@murmuration/trainer';

export interface LocalFileInit {
  readonly files: { readonly parameters: string; readonly trained: string };
  readonly length: number;
  readonly runner: ShardRunner;
  /** Opens a file without a name, with room for θ_local. */
  openSpare(): Omit<FileVector, 'length'>;
}

/** Unless noted, methods throw `TrainerError` `disk`, `disk-full`: the trainer then starts again, with new files. */
export class LocalFile implements LocalBorrower {
  readonly #init: LocalFileInit;
  readonly #vector: { descriptor: number; path: string; readonly length: number };
  /** Whether the trainer sees θ_local under the name `parameters`. */
  #isShared = true;
  /** Present while the trainer works from θ_local's own file. */
  #postponed: Addend[] | undefined;
  #isClosed = false;

  constructor(init: LocalFileInit) {
    this.#init = init;
    this.#vector = { ...this.#open(init.files.parameters, 'r+') };
  }

  /** The same object, whichever file it stands for. */
  get vector(): FileVector {
    return this.#vector;
  }

  get isBehind(): boolean {
    return (this.#postponed?.length ?? 0) > 0;
  }

  postpone(addends: readonly Addend[]): boolean {
    this.#postponed?.push(...addends);
    return this.#postponed !== undefined;
  }

  recall(): void {
    if (!this.#postponed) return;
    try {
      this.#moveTo({ ...this.#init.openSpare(), length: this.#init.length }, false);
    } catch (error) {
      throw error instanceof EngineError ? error : engineDiskError(error, 'copy', this.#vector.path);
    }
  }

  /** The file `parameters` was removed and made anew. The open one lives on without a name. */
  noteReplaced(): void {
    this.#isShared = false;
  }

  /** An order begins with θ_local. `take` or `release` must follow. */
  lend(): void {
    const { parameters } = this.#init.files;
    if (!this.#isShared) blaming('write', parameters, () => this.#moveTo(this.#open(parameters, 'r+'), true));
    this.#postponed = [];
  }

  /** An order begins with other values. */
  lendOthers(values: Vector): void {
    const { files, runner, length, openSpare } = this.#init;
    blaming('write', files.parameters, () => {
      if (this.#isShared) this.#moveTo({ ...openSpare(), length }, false);
      this.#using(files.parameters, 'r+', (file) => copyVector(runner, values, file));
    });
  }

  /** Adds what the trainer has learned since `lend`. False if some of it is not finite: θ_local must be reset then. */
  take(isMovable = false): boolean {
    const { files, runner } = this.#init;
    const [local, addends] = [this.#vector, this.#postponed];
    if (isMovable && addends) {
      blaming('read', files.trained, () => this.#swap());
      this.release();
      return true;
    }
    return blaming('read', files.trained, () =>
      this.#using(files.trained, 'r', (trained) => {
        if (!addends)
          return this.#using(files.parameters, 'r', (start) =>
            mergeTrained(runner, { local, trained, start }),
          );
        this.#postponed = undefined;
        return copyVector(runner, trained, local, { addends, finiteOnly: true });
      }),
    );
  }

  /** The order has ended, with or without `take`. Throws `EngineError` `disk`. */
  release(): void {
    const addends = this.#postponed ?? [];
    this.#postponed = undefined;
    if (addends.length > 0 && !this.#isClosed)
      copyVector(this.#init.runner, this.#vector, this.#vector, { addends });
  }

  close(): void {
    if (!this.#isClosed) closeSync(this.#vector.descriptor);
    this.#isClosed = true;
    this.#vector.descriptor = -1;
  }

  /** The two files trade names, so that no value is copied. */
  #swap(): void {
    const { parameters, trained } = this.#init.files;
    const { descriptor } = this.#open(trained, 'r+');
    const between = `${trained}.moving`;
    this.#isShared = false;
    try {
      renameSync(parameters, between);
      renameSync(trained, parameters);
      renameSync(between, trained);
    } catch (error) {
      closeSync(descriptor);
      throw error;
    }
    closeSync(this.#vector.descriptor);
    this.#vector.descriptor = descriptor;
    this.#isShared = true;
  }

  #moveTo(file: FileVector, isShared: boolean): void {
    try {
      copyVector(this.#init.runner, this.#vector, file, { addends: this.#postponed ?? [] });
    } catch (error) {
      closeSync(file.descriptor);
      throw error;
    }
    closeSync(this.#vector.descriptor);
    Object.assign(this.#vector, file);
    this.#isShared = isShared;
    this.#postponed = undefined;
  }

  /** A pass that failed halfway would leave θ_local in two states, so the size is checked first. */
  #open(path: string, flags: 'r' | 'r+'): FileVector {
    const { length } = this.#init;
    const descriptor = openSync(path, flags);
    const [{ size }, bytes] = [fstatSync(descriptor), length * Float32Array.BYTES_PER_ELEMENT];
    if (size >= bytes) return { descriptor, path, length };
    closeSync(descriptor);
    throw new Error(`expected ${bytes} bytes, got ${size}`);
  }

  #using<Result>(path: string, flags: 'r' | 'r+', use: (file: FileVector) => Result): Result {
    const file = this.#open(path, flags);
    try {
      return use(file);
    } finally {
      closeSync(file.descriptor);
    }
  }
}

function blaming<Result>(action: 'read' | 'write', path: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw diskError(error instanceof EngineError ? (error.cause ?? error) : error, action, path);
  }
}
