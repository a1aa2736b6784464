/** Decides when the engine writes a checkpoint: as often as its share of the write budget allows, if anything has changed. */
import { computeDefaults } from '@murmuration/base';
import type { CheckpointContents } from '@murmuration/delta';
import { diskError, flushFile, heldFileOf, WriteBudget, watcherOf, writeShares } from '@murmuration/system';
import {
  checkpointBurstMs,
  checkpointIntervalMs,
  reportedIntervalChange,
  reportedIntervalMinMs,
} from '../defaults.ts';
import type { Checkpoints } from '../disk/checkpoint.ts';
import { bytesOfArrays, type SavingProgress } from '../disk/checkpoint-file.ts';
import type { CheckpointPlan } from '../engine.ts';

export interface CheckpointSaverInit {
  readonly dailyWrites?: number | undefined;
  /** Whether a trainer saves its optimizer state out of the same budget. */
  readonly isBesideTrainer: boolean;
}

export interface CheckpointSaverComponents {
  readonly checkpoints: Checkpoints;
  describe(): CheckpointContents;
  onPlan(plan: CheckpointPlan): void;
  now(): number;
}

const sizeOf = ({ arrays }: CheckpointContents): number => bytesOfArrays(arrays.map(({ length }) => length));

export class CheckpointSaver {
  readonly #components: CheckpointSaverComponents;
  readonly #budget: WriteBudget;
  #savedMs: number;
  #reportedMs = 0;
  #hasChanged = false;
  #writes = 0;
  #failure: unknown;

  constructor(init: CheckpointSaverInit, components: CheckpointSaverComponents) {
    const { dailyWrites = computeDefaults.dailyWrites, isBesideTrainer } = init;
    const { now } = components;
    const share = isBesideTrainer ? writeShares.checkpointsBesideTrainer : writeShares.checkpoints;
    this.#components = components;
    this.#budget = new WriteBudget({ dailyWrites, share, burstMs: checkpointBurstMs, now });
    this.#savedMs = now();
    // A restart brings no new budget.
    this.#charge(sizeOf(components.describe()), 0);
  }

  /** Whether the budget allows a checkpoint, and the last one lacks something. */
  get isAllowed(): boolean {
    return this.#hasChanged && this.#budget.allowsWrite;
  }

  /** Whether one is to be written without waiting for a delta. */
  get isDue(): boolean {
    return this.isAllowed && this.#components.now() - this.#savedMs >= checkpointIntervalMs;
  }

  noteChange(): void {
    this.#hasChanged = true;
  }

  /** Throws what a `saveInBackground` has failed with, once. */
  throwFailure(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure) throw failure;
  }

  /** Saves what has changed, whatever the budget. Durable when it returns. */
  save(onProgress?: (progress: SavingProgress) => void): void {
    const { checkpoints } = this.#components;
    if (this.#hasChanged) this.#write((contents) => checkpoints.save(contents, onProgress));
    else checkpoints.flush();
  }

  /** Writes at once, and waits for the disk while the engine continues. Never rejects. While its file is held, the checkpoint stays due. */
  async saveInBackground(): Promise<void> {
    const { checkpoints } = this.#components;
    const number = this.#writes + 1;
    try {
      const path = this.#write(checkpoints.write);
      await flushFile(path).catch((error: unknown) => {
        throw diskError(error, 'write', path);
      });
      if (number === this.#writes) checkpoints.flushed(path);
    } catch (error) {
      const held = heldFileOf(error);
      if (held) watcherOf(held)?.onHeld(held);
      // A later write has flushed this one itself, and may have removed it.
      else if (number === this.#writes) this.#failure = error;
    }
  }

  #write<Result>(write: (contents: CheckpointContents) => Result): Result {
    const { describe, now } = this.#components;
    const [beganMs, contents] = [now(), describe()];
    const charge = (): void => this.#charge(sizeOf(contents), now() - beganMs);
    this.#writes++;
    try {
      const result = write(contents);
      this.#hasChanged = false;
      charge();
      return result;
    } catch (error) {
      if (!heldFileOf(error)) charge();
      throw error;
    }
  }

  #charge(bytes: number, tookMs: number): void {
    const intervalMs = this.#budget.charge(bytes, tookMs);
    this.#savedMs = this.#components.now();
    if (intervalMs < Math.max(reportedIntervalMinMs, reportedIntervalChange * this.#reportedMs)) return;
    this.#reportedMs = intervalMs;
    this.#components.onPlan({ bytes, intervalSeconds: Math.ceil(intervalMs / 1_000) });
  }
}
