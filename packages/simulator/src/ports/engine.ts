/**
 * The 64-value trainer as the round loop's parameters and trainer. As in the real engine, training goes step by step,
 * other calls are served between two steps, and a checkpoint holds the step counters and the pending deltas.
 */
import { assert, type Cid, tokensPerStep } from '@murmuration/base';
import { type EncodedDelta, poolWeights } from '@murmuration/delta';
import type { Block, Execution } from '@murmuration/protocol';
import type { PooledDelta } from '@murmuration/session';
import {
  Deferred,
  type ParametersPort,
  type Pending,
  type RoundLoopInit,
  type TrainerPort,
} from '@murmuration/session';
import type { LocalTrainer, TrainProgress } from '@murmuration/training';
import type { VolunteerWatch } from '../judge/volunteer-watch.ts';
import type { Life, SimPeer } from '../peers/peer.ts';
import type { Setting } from '../peers/setting.ts';
import { nameParameters } from '../run.ts';
import { drawMs } from '../time/distribution.ts';
import { copyCheckpoint } from '../training/checkpoint.ts';
import { Trainer } from '../training/trainer.ts';
import type { SnapshotHandle } from './storage.ts';

/** A call to the engine takes this long, so that events and crashes come between two calls. */
const callMs = 1;
/** A round's training has from once to twice so many tokens. */
const tokensPerRound = 1_000;
/** Own deltas whose bytes a checkpoint holds: as many as may be pending. */
const deltasMax = 16;

export class SimulatedEngine implements ParametersPort, TrainerPort {
  readonly trainer: Trainer;
  /** The blocks that executions belong to: the trainer checks θ against the header, which the port does not receive. */
  readonly blocks: WeakMap<Execution, Block> = new WeakMap();
  readonly #life: Life;
  readonly #peer: SimPeer;
  readonly #setting: Setting;
  readonly #volunteer: VolunteerWatch | undefined;
  readonly #orders: { left: number; readonly done: Deferred<TrainProgress> }[] = [];
  /** The deltas that came with the call being served. */
  #blobs: ReadonlyMap<Cid, Uint8Array> | undefined;
  #deltas: readonly EncodedDelta[];
  #step: number;
  #stepsSinceEncode: number;
  #pace: { readonly stepMs: number; readonly tokensPerStep: number };

  constructor(life: Life, setting: Setting) {
    const { peer } = life;
    const { run, runDigest, reader, mutant, judge } = setting;
    this.#life = life;
    this.#peer = peer;
    this.#setting = setting;
    this.#volunteer = peer.role === 'observer' ? setting.pools?.watch.of(peer.id) : undefined;
    ({
      step: this.#step,
      stepsSinceEncode: this.#stepsSinceEncode,
      deltas: this.#deltas,
    } = peer.disk.progress);
    this.#pace = this.#drawPace();
    this.trainer = new Trainer(
      {
        self: peer.id,
        run,
        runDigest,
        aggregate: peer.index % 4 === 1 ? mutant?.aggregate : undefined,
        target: peer.target,
        says: peer.liar?.says,
        random: peer.random.fork(`noise ${peer.effects}`),
        blobOf: (blob) => this.#blobs?.get(blob),
        reader,
        book: judge.work.book,
        complain: (problem) => this.#refuse(problem),
      },
      peer.disk.checkpoint,
    );
    mutant?.trainer?.(this.trainer);
  }

  get state(): RoundLoopInit['checkpoint'] {
    const { stand, applied: undoable, sent: pending } = this.trainer.state;
    const sent = this.#deltas.filter(({ blob }) => pending.some((each) => each.blob === blob));
    const newest = sent.find((delta) => delta === this.#deltas.at(-1));
    return { head: stand, undoable, sent, newest, step: this.#step };
  }

  /** Tokens that are lost if the process ends now. */
  get tokensAtRisk(): number {
    const { isGone, disk } = this.#peer;
    return this.#pace.tokensPerStep * (isGone ? this.#stepsSinceEncode : this.#step - disk.progress.step);
  }

  train({ steps }: { readonly steps: number }): Pending<TrainProgress> {
    const done = new Deferred<TrainProgress>();
    if (this.#orders.push({ left: steps, done }) === 1) this.#startStep();
    return done;
  }

  pause(): Pending<void> {
    for (const order of this.#orders) order.left = 0;
    return this.#life.answer(callMs, () => undefined);
  }

  encode({ base, k, pool = [] }: Parameters<LocalTrainer['encode']>[0]): Pending<EncodedDelta> {
    return this.#life.answer(callMs, () => {
      const { judge, world } = this.#setting;
      const steps = this.#stepsSinceEncode;
      if (base !== this.trainer.state.stand.block) this.#refuse(`encode from ${base}, which is not the head`);
      if (this.state.sent.some((delta) => delta.base === base))
        this.#refuse(`encode from ${base} a second time`);
      if (steps === 0) this.#refuse('encode without a step');
      if (pool.length > 0) this.#merge(pool);
      const delta = this.trainer.encode(steps * this.#pace.tokensPerStep, steps, k);
      this.#deltas = [...this.#deltas.slice(1 - deltasMax), delta];
      this.#stepsSinceEncode = 0;
      this.#pace = this.#drawPace();
      this.#save();
      if (this.#volunteer) this.#volunteer.encoded(delta.blob);
      else if (this.#peer.isHonest) judge.work.encoded(this.#peer, delta);
      judge.commit.held(this.#peer, delta.blob, world.now);
      return delta;
    });
  }

  readonly validate: ParametersPort['validate'] = (bytes, announced) =>
    this.#life.answer(callMs, () =>
      this.#setting.mutant?.trustsDeltas || this.#setting.reader.isValid(bytes as Uint8Array, announced)
        ? { valid: true }
        : { valid: false, reason: 'does not match its announcement' },
    );

  readonly execute: ParametersPort['execute'] = (execution, blobs) => {
    const { random, traits } = this.#peer;
    return this.#life.answer(
      drawMs(this.#setting.scenario.execution, random) * (traits.executeFactor ?? 1),
      () => {
        this.#blobs = blobs as ReadonlyMap<Cid, Uint8Array>;
        return this.trainer.execute(execution);
      },
    );
  };

  readonly apply: ParametersPort['apply'] = (id, execution, blobs, own, carried) =>
    this.#change(() => {
      const block = this.blocks.get(execution);
      assert(block?.id === id, 'G2: a block is applied with its own execution');
      this.#blobs = blobs as ReadonlyMap<Cid, Uint8Array>;
      this.trainer.apply(block, own, carried);
      this.#setting.chain?.parameters.set(this.trainer.state.stand.tensors, this.trainer.state.theta.slice());
      this.#setting.trace?.note(this.#peer.index, 'apply', block.height);
    });

  readonly undo: ParametersPort['undo'] = (block) =>
    this.#change(() => {
      this.#setting.trace?.note(this.#peer.index, 'undo', this.trainer.state.stand.height);
      this.trainer.undo(block);
    });

  readonly settle: ParametersPort['settle'] = (block) => this.#change(() => this.trainer.settle(block));

  readonly expire: ParametersPort['expire'] = (blob) =>
    this.#change(() => {
      this.#volunteer?.expired(blob);
      this.trainer.expire(blob);
    });

  handOver(blob: Cid): Pending<void> {
    return this.#change(() => this.trainer.handOver(blob));
  }

  readonly fork: ParametersPort['fork'] = (block) =>
    this.#change(() => {
      if (block !== this.trainer.state.stand.block) this.#refuse(`fork at ${block}, which is not the head`);
      this.trainer.fork();
    });

  readonly rewind: ParametersPort['rewind'] = ({ carry, ...to }) =>
    this.#life.answer(callMs, () => {
      const { isHonest, id } = this.#peer;
      if (isHonest) this.#setting.judge.work.book.part(id, to.block, this.trainer.state.stand.block);
      this.trainer.rewind(to, carry);
      this.#save();
    });

  snapshot(): Pending<SnapshotHandle> {
    return this.#life.answer(callMs, () => {
      const { stand, theta } = this.trainer.state;
      return { ...stand, values: theta.slice(), tensors: nameParameters(theta) };
    });
  }

  readonly install: ParametersPort['install'] = (state) =>
    this.#life.answer(callMs, () => {
      const { block, height, tensors, own, values } = state as typeof state & SnapshotHandle;
      this.trainer.install({ block, height, tensors }, values, own);
      this.#save();
      this.#setting.trace?.note(this.#peer.index, 'install', height);
      if (this.#peer.engine === 'faulty') this.#peer.engine = 'mended';
    });

  /** Merges by the production weights, without clipping. The trainer must encode next. */
  #merge(pool: readonly PooledDelta[]): void {
    const { pools, reader } = this.#setting;
    assert(pools, 'the run has pools');
    const { own, weights } = poolWeights(pool, pools.run.pools.anonymousShare, pools.run.round.steps);
    const addends = pool.map((each, at) => {
      const delta = reader.read(each.bytes, each);
      assert(delta, 'G4: a merged delta is valid');
      return { delta, weight: weights[at] as number };
    });
    this.trainer.merge(own, addends);
    pools.watch.merged(pool, weights);
  }

  /** A call that the real engine would refuse. */
  #refuse(problem: string): void {
    const { isHonest, engine, index } = this.#peer;
    if (isHonest && engine !== 'faulty') this.#setting.judge.complain(`G2: peer ${index}: ${problem}`);
  }

  #drawPace(): { stepMs: number; tokensPerStep: number } {
    const { scenario, run } = this.#setting;
    const { random, traits } = this.#peer;
    return {
      stepMs: (drawMs(scenario.training, random) * (traits.trainFactor ?? 1)) / run.round.steps,
      tokensPerStep: this.#volunteer
        ? tokensPerStep(run)
        : Math.ceil((tokensPerRound + random.below(tokensPerRound)) / run.round.steps),
    };
  }

  #startStep(): void {
    this.#volunteer?.startsStep();
    this.#life.later(this.#pace.stepMs, () => {
      const [order] = this.#orders;
      assert(order, 'a step belongs to an order');
      if (order.left > 0) {
        this.trainer.step();
        this.#step++;
        this.#volunteer?.trained(this.#pace.tokensPerStep);
        this.#stepsSinceEncode++;
        order.left--;
      }
      if (order.left === 0) this.#orders.shift();
      if (this.#orders.length > 0) this.#startStep();
      if (order.left === 0) order.done.resolve(this.#progress());
    });
  }

  #progress(): TrainProgress {
    const { stepMs, tokensPerStep } = this.#pace;
    return {
      step: this.#step,
      stepsSinceEncode: this.#stepsSinceEncode,
      loss: 0,
      tokensPerSecond: (1_000 * tokensPerStep) / stepMs,
      stepsPerSecond: 1_000 / stepMs,
      time: { wallSeconds: 0, trainingSeconds: 0, evaluationSeconds: 0, callsSeconds: 0 },
    };
  }

  /** The checkpoint is written after every other change, so that a restart finds one older than the ledger. */
  #change(change: () => void): Pending<void> {
    return this.#life.answer(callMs, () => {
      change();
      if (this.#peer.random.below(2) === 0) this.#save();
    });
  }

  #save(): void {
    const { disk } = this.#peer;
    disk.checkpoint = copyCheckpoint(this.trainer.state);
    disk.progress = { step: this.#step, stepsSinceEncode: this.#stepsSinceEncode, deltas: this.#deltas };
  }
}
