/**
 * Forward passes in a trainer, between its training orders. Their parameters travel in the file `trained`, which is
 * unused then, so θ_local stays where it is. A job keeps its turn for many passes, since each turn moves all parameters.
 */
import { rmSync } from 'node:fs';
import type { Inputs } from '@murmuration/datasets';
import { readArray, writeArrays } from '@murmuration/trainer';
import { evaluationFailuresMax, evaluationTurnMs } from '../defaults.ts';
import type { Job, Schedule } from '../schedule/schedule.ts';
import { writeSamples } from './given-samples.ts';
import type { KeptTrainer, Turn } from './kept-trainer.ts';
import type { TrainerVectors } from './trainer-vectors.ts';
import { Waits } from './waiting-training.ts';

interface PassRequest {
  /** `values` is read when a turn begins. */
  readonly parameters: { readonly values: Float32Array };
  readonly inputs: Inputs;
  readonly outputs: readonly string[];
  /** Of one sequence: only these rows of its logits. */
  readonly positions?: readonly number[];
}

interface TrainerPassesInit {
  readonly kept: KeptTrainer;
  readonly vectors: Pick<TrainerVectors, 'push'>;
  readonly files: { readonly trained: string; readonly samples: string; readonly results: string };
  /** Of all jobs: passes that the trainer declined or did not survive, by their outputs. */
  readonly failures: Map<string, number>;
}

/** The passes of one job. */
export class TrainerPasses {
  readonly #init: TrainerPassesInit;
  readonly #waits = new Waits();
  #held: { readonly turn: Turn; readonly untilMs: number; parameters?: object } | undefined;
  #hasFailed = false;
  #turns = 0;
  /** For training orders to end. */
  waitedMs = 0;

  constructor(init: TrainerPassesInit) {
    this.#init = init;
  }

  /** In place of `schedule.start`, for the job whose slices call `run`. */
  start(schedule: Schedule, job: Job): Promise<void> {
    return schedule.start(this.#waits.split(job)).finally(() => this.#release());
  }

  /** The outputs, or `undefined` if the engine must compute them. The engine serves calls meanwhile. */
  async run(request: PassRequest): Promise<readonly Float32Array[] | undefined> {
    const { kept, files, failures } = this.#init;
    const key = request.outputs.join();
    const failed = failures.get(key) ?? 0;
    this.#hasFailed ||= failed >= evaluationFailuresMax;
    if (this.#hasFailed || performance.now() > (this.#held?.untilMs ?? 0)) this.#release();
    if (this.#hasFailed) return undefined;
    if (!this.#held) {
      const askedMs = performance.now();
      const turn = await this.#waits.for(kept.turnIfRunning(this.#turns++ === 0), { isWork: false });
      this.waitedMs += performance.now() - askedMs;
      if (!turn) return undefined;
      this.#held = { turn, untilMs: performance.now() + evaluationTurnMs };
    }
    const { turn, parameters } = this.#held;
    this.#held.parameters = request.parameters;
    const outputs = await this.#order(turn, request, parameters !== request.parameters)
      .catch((error: unknown) => void turn.stopped(error))
      .finally(() => {
        for (const file of [files.samples, files.results]) rmSync(file, { force: true });
      });
    if (outputs) return outputs;
    failures.set(key, failed + 1);
    this.#hasFailed = true;
    this.#release();
    return undefined;
  }

  async #order(
    { trainer }: Turn,
    { parameters, inputs, ...wanted }: PassRequest,
    changed: boolean,
  ): Promise<readonly Float32Array[] | undefined> {
    const { vectors, files } = this.#init;
    if (!trainer.evaluate) return undefined;
    vectors.push('parameters');
    if (changed) writeArrays(files.trained, [parameters.values]);
    const samples = writeSamples(files.samples, [inputs]);
    const answer = trainer.evaluate({ ...wanted, changed, samples, results: files.results });
    let start = 0;
    return (await this.#waits.for(answer, { isWork: true }))?.map((length) => {
      const values = new Float32Array(length);
      readArray(files.results, values, start);
      start += values.byteLength;
      return values;
    });
  }

  #release(): void {
    this.#held?.turn.end();
    this.#held = undefined;
  }
}
