/**
 * Training at a site: every step is a masked sum of all sites' gradients. A chain of steps begins at the ledger's head, with
 * a sum of the sites' sample counts, and takes a round's steps for each height. It ends when a site's key changes.
 *
 * The round loop sees an ordinary trainer, whose `train` waits for the chain. The chain does not wait for the loop's orders:
 * after a crash, a site that has sent its delta must repeat the round's steps with the others.
 */

import { EventEmitter, once } from 'node:events';
import { EngineError, type RunConfig } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { Engine, EngineState } from '@murmuration/engine';
import type { ReplicaView } from '@murmuration/protocol';
import { decodeStep, encodeStep, SecureError, type StepSums } from '@murmuration/secure';
import type { Store } from '@murmuration/store';
import type { LocalTrainer, SiteGradient, SiteTrainer, TrainProgress } from '@murmuration/training';
import { engineBehindMs, roundAttemptsMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';
import { recordedTotal, recordTotal } from './total-weight.ts';

interface MaskedTrainingComponents
  extends Pick<EngineScope, 'clock' | 'signal' | 'view' | 'rests' | 'onEvent'> {
  readonly sums: StepSums;
  readonly engine: SiteTrainer & Pick<Engine, 'encode'>;
  readonly store: Pick<Store, 'getSetting' | 'putSetting'>;
  /** On this site's own validation split. */
  isImproving(): boolean;
  /** Throws if the data must not enter a sum. */
  approveAnswer(): Promise<void>;
  onGradient(gradient: SiteGradient): void;
}

const isOver = ({ phase, converged }: ReplicaView): boolean => phase === 'ended' || converged === true;

export class MaskedTraining implements LocalTrainer {
  readonly #run: RunConfig;
  readonly #weight: number;
  readonly #components: MaskedTrainingComponents;
  readonly #changes = new EventEmitter();
  /** The chain has taken the steps for the block of this height. */
  #reached = 0;
  #flags = { isImproving: true, isSpent: false };
  #failedHeights: readonly number[] = [];
  #progress: TrainProgress | undefined;
  /** The steps that the round loop has ordered. */
  readonly #ordered: { step: number; stepsSinceEncode: number };

  constructor(
    run: RunConfig,
    { step, samples, privacy }: Pick<EngineState, 'step' | 'samples' | 'privacy'>,
    components: MaskedTrainingComponents,
  ) {
    this.#run = run;
    this.#weight =
      run.aggregation.weights === 'samples' ? Math.round(privacy?.plannedUnits ?? samples?.count ?? 1) : 1;
    this.#components = components;
    this.#ordered = { step, stepsSinceEncode: 0 };
  }

  /** What a contribution has in place of this site's own figures. */
  get testimony(): { readonly text: number; readonly improving?: boolean } {
    const { store, sums } = this.#components;
    return {
      text: Math.ceil((recordedTotal(store) ?? 1) / sums.sites.length),
      ...(this.#run.trusted?.earlyStopping && { improving: this.#flags.isImproving }),
    };
  }

  /** The view has changed, or `rests`. */
  look(): void {
    this.#changes.emit('change');
  }

  /** Trains until the signal, and then rejects. Throws `EngineError` `budget-spent`, `PeerError` `data-summed`. */
  async run(): Promise<never> {
    const { sums, onEvent } = this.#components;
    void this.#watchSums();
    for (;;) {
      await this.#until(() => sums.chain !== undefined && this.#mayTrain(0));
      const { chain } = sums;
      try {
        await this.#trainChain(() => sums.chain !== chain || isOver(this.#components.view()));
      } catch (error) {
        if (!(error instanceof SecureError)) throw error;
        onEvent({ kind: 'sum-failed', reason: error.message });
        await this.#until(() => sums.chain !== chain);
      } finally {
        this.#reached = 0;
        if (sums.chain === chain) sums.renew();
      }
    }
  }

  async train({ steps }: { readonly steps: number }): Promise<TrainProgress> {
    await this.#until(() => this.#reached > this.#components.view().head.height);
    this.#ordered.step += steps;
    this.#ordered.stepsSinceEncode += steps;
    return { ...(this.#progress as TrainProgress), ...this.#ordered };
  }

  async pause(): Promise<void> {
    this.look();
  }

  async encode(from: Parameters<LocalTrainer['encode']>[0]): Promise<EncodedDelta> {
    this.#ordered.stepsSinceEncode = 0;
    if (this.#reached <= from.baseHeight)
      throw new EngineError('expected the steps of this round', { code: 'nothing-to-encode' });
    return this.#components.engine.encode(from).catch((error: unknown) => {
      this.#failedHeights = [
        ...this.#failedHeights.filter((height) => height === from.baseHeight),
        from.baseHeight,
      ];
      if (this.#failedHeights.length >= roundAttemptsMax)
        throw new PeerError(
          `Cannot continue masked training: round ${from.baseHeight + 1} gave no usable update ${roundAttemptsMax} times. Create a run with another --learning-rate.`,
          { code: 'bad-settings' },
          { cause: error },
        );
      this.#components.sums.renew();
      throw error;
    });
  }

  async #watchSums(): Promise<void> {
    const { sums, signal } = this.#components;
    for (; !signal.aborted; this.look()) await sums.changed();
  }

  async #until(isDone: () => boolean): Promise<void> {
    const { signal } = this.#components;
    while (!isDone()) await once(this.#changes, 'change', { signal });
    signal.throwIfAborted();
  }

  #mayTrain(height: number): boolean {
    const view = this.#components.view();
    const isOpen = height <= view.head.height && view.head.height < view.end.rounds;
    return isOpen && view.phase === 'running' && !isOver(view) && !this.#components.rests();
  }

  /** `undefined` if the chain ends first. */
  async #add(start: string, vector: Int32Array, hasEnded: () => boolean): Promise<Int32Array | undefined> {
    const { sums, signal } = this.#components;
    signal.throwIfAborted();
    if (hasEnded()) return undefined;
    sums.answer(start, vector);
    await this.#until(() => hasEnded() || sums.sum() !== undefined);
    return sums.sum();
  }

  async #trainChain(hasEnded: () => boolean): Promise<void> {
    const { sums, engine, store, clock, view, approveAnswer, isImproving, onGradient } = this.#components;
    const range = { sites: sums.sites.length, bound: this.#run.inner.clipNorm };
    await approveAnswer();
    while ((await engine.beginSummedSteps(view().head.block)) !== view().head.block) {
      if (hasEnded()) return;
      await new Promise<void>((resolve) => clock.at(clock.now() + engineBehindMs, resolve));
    }
    const { head, schedule } = view();
    const hasMoved = (): boolean => hasEnded() || view().head.block !== head.block;
    const [samples] = (await this.#add(head.block, Int32Array.of(this.#weight), hasMoved)) ?? [];
    if (samples === undefined) return;
    recordTotal(store, samples);
    this.#flags.isSpent = false;
    for (let rounds = 0; ; rounds++) {
      for (let step = 0; step < this.#run.round.steps; step++) {
        await this.#until(() => hasEnded() || this.#mayTrain(head.height + rounds));
        if (hasEnded()) return;
        // Repeated rounds have used up a budget early. The last deltas carry what compression has left out.
        if (this.#flags.isSpent) break;
        const own = await engine.siteGradient();
        this.#progress = own.progress;
        onGradient(own);
        const figures = { ...own, isImproving: isImproving(), isSpent: own.budget?.stepsLeft === 0 };
        const sum = await this.#add(head.block, encodeStep(figures, this.#weight / samples, range), hasEnded);
        if (!sum) return;
        const { gradient, loss, ...flags } = decodeStep(sum, range);
        this.#flags = flags;
        await engine.stepBySum({ gradient, loss, samples, round: (schedule?.round ?? head.height) + rounds });
      }
      this.#reached = head.height + rounds + 1;
      this.look();
    }
  }
}

export function attachMasks(
  scope: EngineScope,
  site: Pick<MaskedTrainingComponents, 'sums' | 'approveAnswer'>,
): EngineAttachment {
  const masked = new MaskedTraining(scope.run, scope.state, {
    ...scope,
    ...site,
    isImproving: () => !scope.is('finished'),
    onGradient: ({ progress, budget }) => scope.noteProgress(progress, budget),
  });
  const onError = (error: EngineError): void =>
    error.code === 'budget-spent' ? scope.noteBudgetSpent(error) : scope.life.fail(error);
  return {
    // The loop counts the steps that it has ordered, not those of the chain.
    ports: { trainer: masked, onProgress: () => undefined },
    onStarted: () => void masked.run().catch(onError),
    onHandled: () => masked.look(),
    onRestChanged: () => masked.look(),
    onAnnounce: () => masked.testimony,
  };
}
