import { EngineError, runDigest } from '@murmuration/base';
import { type EncodedDelta, encodeMessage, type ProbeMessage, type TrainingHead } from '@murmuration/delta';
import { progressMs } from '../defaults.ts';
import type { TrainProgress } from '../local-trainer.ts';
import type { ProbeOrder, ProbeSite } from '../probe/probe-site.ts';
import { type Base, type Plan, ServedTrainer } from './served-trainer.ts';
import type { TrainerParts, TrainingState } from './trainer-parts.ts';
import { nothingUnsent } from './trainer-parts.ts';

/** Fits a probe's duties into the round loop, which orders steps and then a delta: a message counts as a round's steps. */
export class ServedProbe extends ServedTrainer {
  readonly site: ProbeSite;
  /** Of the run's learning rate, for the step that was prepared last. */
  #rateShare = 1;
  /** A pause keeps it. */
  #work: ReturnType<ProbeSite['prepare']> | undefined;
  #hasStepped = false;

  constructor(site: ProbeSite, parts: TrainerParts, state: TrainingState, position: number) {
    super(parts, state, position);
    this.site = site;
  }

  /** A private site sends sums, and makes no steps. */
  override start(): void {
    const { protection } = this.parts;
    if (protection) this.startUnder(protection.terms);
    else super.start();
  }

  override async train(plan: Plan): Promise<TrainProgress> {
    return (plan.probe && (await this.#prepare(plan.probe, plan.steps))) ?? super.train(plan);
  }

  protected override encodeHead(head: TrainingHead, from: Base): EncodedDelta {
    const probe = from.probe && this.#message(from.probe);
    return probe && probe.kind !== 'step'
      ? this.#encodeMessage(probe)
      : super.encodeHead(head, from, { probe });
  }

  protected override rateShareAt(): number {
    return this.#rateShare;
  }

  /** Returns nothing if steps of fine-tuning are to follow. */
  async #prepare(order: ProbeOrder, steps: number): Promise<TrainProgress | undefined> {
    const { counters } = this.state;
    const done = await this.#run(order);
    if (!done) return this.#progress();
    this.#hasStepped = done.value === 'step';
    if (!this.#hasStepped) {
      counters.step += steps;
      counters.stepsSinceEncode += steps;
      return this.#progress();
    }
    const { state } = this.site;
    if (counters.probeResets !== state.resets) this.reset(true);
    counters.probeResets = state.resets;
    this.#rateShare = this.site.rateShare(state);
    return undefined;
  }

  /** Throws `EngineError` `nothing-to-encode` if a block has changed what is owed, and `budget-spent`. */
  #message(order: ProbeOrder): ProbeMessage {
    const { counters } = this.state;
    const message = counters.stepsSinceEncode > 0 ? this.site.message(order) : undefined;
    const isStepCurrent = this.#hasStepped && counters.probeResets === this.site.state.resets;
    if (message && (message.kind !== 'step' || isStepCurrent)) return message;
    this.#countAnew();
    throw new EngineError("The probe's state has changed since the last step.", {
      code: 'nothing-to-encode',
    });
  }

  #encodeMessage(message: ProbeMessage): EncodedDelta {
    const { init, reader, protection } = this.parts;
    const { head, counters } = this.state;
    const steps = counters.stepsSinceEncode;
    const delta = encodeMessage(head, reader, { runDigest: runDigest(init.runId), self: init.self, message });
    if (!protection) counters.stepsWithoutNoise += steps;
    this.#countAnew();
    return { ...delta, steps, ...(protection && { spent: protection.budget.spent }) };
  }

  #countAnew(): void {
    if (this.#hasStepped) this.reset(true);
    this.#hasStepped = false;
    Object.assign(this.state.counters, nothingUnsent);
  }

  #progress(): TrainProgress {
    const { step, stepsSinceEncode } = this.state.counters;
    return { step, stepsSinceEncode, loss: 0, tokensPerSecond: 0, time: this.parts.schedule.timeUse() };
  }

  /** Returns nothing if it was paused. */
  async #run(order: ProbeOrder): Promise<IteratorReturnResult<ProbeMessage['kind'] | undefined> | undefined> {
    let done: IteratorReturnResult<ProbeMessage['kind'] | undefined> | undefined;
    let [isStopped, reportedMs] = [false, performance.now()];
    await this.queue.run({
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
          this.parts.report({ ...this.#progress(), stepProgress: next.value });
        }
        return next.done === true;
      },
    });
    return done;
  }
}
