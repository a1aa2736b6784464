/** Fits a site's duties into the round loop, which orders steps and then a delta: a message counts as a round's steps. */
import { EngineError, runDigest } from '@murmuration/base';
import type { RunData } from '@murmuration/datasets';
import type { DeltaReader, EncodedDelta, Head, ProbeMessage } from '@murmuration/delta';
import { encodeMessage } from '@murmuration/delta';
import { progressMs } from '../defaults.ts';
import type { TrainProgress } from '../local-trainer.ts';
import type { Protection } from '../private/protection.ts';
import type { Schedule } from '../schedule/schedule.ts';
import type { TrainingQueue } from '../schedule/training-queue.ts';
import type { TrainingCounters } from '../steps/training-context.ts';
import type { TrainingInit } from '../training-init.ts';
import { type ProbeOrder, ProbeSite } from './probe-site.ts';
import type { RecordReader } from './records.ts';

interface TrainerParts {
  readonly init: Pick<TrainingInit, 'run' | 'runId' | 'self' | 'directory' | 'dataRevision'>;
  readonly data: Pick<RunData, 'digest'>;
  readonly records?: RecordReader | undefined;
  readonly protection?: Protection | undefined;
  readonly reader: DeltaReader;
  readonly schedule: Schedule;
  report(progress: TrainProgress): void;
}

interface TrainingState {
  readonly head: Head;
  readonly counters: TrainingCounters;
}

interface Steps {
  readonly queue: TrainingQueue;
  /** Returns to the certified parameters, with a fresh optimizer. */
  reset(): void;
}

export class ProbeTrainer {
  readonly site: ProbeSite;
  /** Of the run's learning rate, for the step that was prepared last. */
  rateShare = 1;
  readonly #parts: TrainerParts;
  readonly #state: TrainingState;
  readonly #steps: Steps;
  /** A pause keeps it. */
  #work: ReturnType<ProbeSite['prepare']> | undefined;
  #hasStepped = false;

  constructor(site: ProbeSite, parts: TrainerParts, state: TrainingState, steps: Steps) {
    this.site = site;
    this.#parts = parts;
    this.#state = state;
    this.#steps = steps;
  }

  /** Returns nothing if steps of fine-tuning are to follow. */
  async prepare(order: ProbeOrder, steps: number): Promise<TrainProgress | undefined> {
    const { counters } = this.#state;
    const done = await this.#run(order);
    if (!done) return this.#progress();
    this.#hasStepped = done.value === 'step';
    if (!this.#hasStepped) {
      counters.step += steps;
      counters.stepsSinceEncode += steps;
      return this.#progress();
    }
    const { state } = this.site;
    if (counters.probeResets !== state.resets) this.#steps.reset();
    counters.probeResets = state.resets;
    this.rateShare = this.site.rateShare(state);
    return undefined;
  }

  /** Throws `EngineError` `nothing-to-encode` if a block has changed what is owed, and `budget-spent`. */
  message(order: ProbeOrder): ProbeMessage {
    const { counters } = this.#state;
    const message = counters.stepsSinceEncode > 0 ? this.site.message(order) : undefined;
    const isStepCurrent = this.#hasStepped && counters.probeResets === this.site.state.resets;
    if (message && (message.kind !== 'step' || isStepCurrent)) return message;
    this.#countAnew();
    throw new EngineError("The probe's state has changed since the last step.", {
      code: 'nothing-to-encode',
    });
  }

  encode(message: ProbeMessage): EncodedDelta {
    const { init, reader, protection } = this.#parts;
    const { head, counters } = this.#state;
    const steps = counters.stepsSinceEncode;
    const delta = encodeMessage(head, reader, { runDigest: runDigest(init.runId), self: init.self, message });
    if (!protection) counters.stepsWithoutNoise += steps;
    this.#countAnew();
    return { ...delta, steps, ...(protection && { spent: protection.budget.spent }) };
  }

  #countAnew(): void {
    if (this.#hasStepped) this.#steps.reset();
    this.#hasStepped = false;
    Object.assign(this.#state.counters, { stepsSinceEncode: 0, lossSum: 0, moreTokens: 0 });
  }

  #progress(): TrainProgress {
    const { step, stepsSinceEncode } = this.#state.counters;
    return { step, stepsSinceEncode, loss: 0, tokensPerSecond: 0, time: this.#parts.schedule.timeUse() };
  }

  /** Returns nothing if it was paused. */
  async #run(order: ProbeOrder): Promise<IteratorReturnResult<ProbeMessage['kind'] | undefined> | undefined> {
    let done: IteratorReturnResult<ProbeMessage['kind'] | undefined> | undefined;
    let [isStopped, reportedMs] = [false, performance.now()];
    await this.#steps.queue.run({
      activity: 'training',
      stop() {
        isStopped = true;
      },
      slice: async () => {
        if (isStopped) return true;
        const work = this.#work ?? this.site.prepare(order);
        this.#work = undefined;
        const next = await work.next();
        if (next.done) done = next;
        else this.#work = work;
        if (!next.done && performance.now() - reportedMs >= progressMs) {
          reportedMs = performance.now();
          this.#parts.report({ ...this.#progress(), stepProgress: next.value });
        }
        return next.done === true;
      },
    });
    return done;
  }
}

/** Absent without a probe, and without data. */
export function probeTrainerOf(
  parts: TrainerParts,
  state: TrainingState,
  steps: Steps,
): ProbeTrainer | undefined {
  const { init, records, protection, data } = parts;
  const { probe } = init.run;
  if (!probe || !records || !data.digest) return undefined;
  const site = new ProbeSite({ ...init, probe, head: state.head, records, protection, digest: data.digest });
  return new ProbeTrainer(site, parts, state, steps);
}
