/**
 * What a session does about the run's end: measures whether the common model still gets better, says where a founder
 * wants the end, and lets the engine rest once the run is over or has converged.
 */

import {
  type ComputeSettings,
  type RunConfig,
  type SampleSettings,
  type TextSettings,
  textColumnOf,
} from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { Block, ReplicaEvent, ReplicaView } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import type { Clock } from '../clock.ts';
import { engineRestMs, quietRunMs } from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { HeldOutLoss } from './held-out-loss.ts';
import { OutcomeWatch } from './outcome-watch.ts';
import type { OwnTextWatch } from './own-text-watch.ts';
import type { Stopping } from './planned-stopping.ts';
import type { RestingEngine } from './resting-engine.ts';
import { ReturnWatch } from './return-watch.ts';
import { endWithoutProgress, saveEnd, type WantedEnd } from './run-end.ts';

interface EndWatchInit {
  readonly config: Pick<
    PeerConfig,
    'privacy' | 'data' | keyof TextSettings | 'evaluate' | 'role' | 'patience'
  > &
    Pick<ComputeSettings, 'dailyWrites'>;
  /** Whether the common model is measured now and then. */
  readonly measures: boolean;
  readonly studies?: boolean;
  /** What the run's samples are; text unless given. */
  readonly samples?: SampleSettings | undefined;
  readonly run: Pick<RunConfig, 'fineTuning' | 'sites'>;
}

interface EndWatchComponents {
  readonly store: Store;
  readonly clock: Clock;
  readonly resting: RestingEngine;
  /** Of a peer that trains in a run with early stopping. */
  readonly stopping?: Stopping | undefined;
  readonly ownText?: OwnTextWatch | undefined;
  /** Called before the run counts as converged. */
  readonly keepResult?: (() => Promise<void>) | undefined;
  /** Called once the last round has a validation loss. It may make the peer train again. */
  onFinal?(): void;
  view(): ReplicaView;
  /** Whether calls to the engine are still to come. */
  isBusy?(): boolean;
  /** This peer is idle no more, though the view is the same. */
  wake?(): void;
  post(event: ReplicaEvent): void;
  onEvent(event: PeerEvent): void;
}

export class EndWatch {
  readonly #init: EndWatchInit;
  readonly #components: EndWatchComponents;
  readonly #heldOut: HeldOutLoss;
  readonly #outcome: OutcomeWatch | undefined;
  readonly #return: ReturnWatch | undefined;
  #isMeasuringFinal = false;
  #settledMs = Number.NEGATIVE_INFINITY;
  /** The event `ended`, while it waits for the outcome. */
  #ended: PeerEvent | undefined;
  #commanded: WantedEnd | undefined;
  #wanted: WantedEnd | undefined;
  /** The wish of which the others were told. */
  #asked: WantedEnd | undefined;
  /** The round after which the run has converged, as it was told last. */
  #convergedAfter: number | undefined;

  constructor(init: EndWatchInit, components: EndWatchComponents) {
    const { store, resting, stopping, ownText, clock, onEvent } = components;
    this.#init = init;
    this.#components = components;
    this.#heldOut = new HeldOutLoss({ ...init, engine: resting.engine, store, stopping, onEvent });
    if ((init.samples?.kind ?? 'text') === 'text')
      this.#return = new ReturnWatch({ config: init.config, engine: resting.engine, store });
    const replays = init.run.fineTuning !== undefined;
    // With privacy, the time that the baseline takes would depend on the data.
    const comparesWords =
      !!init.samples && !!textColumnOf(init.samples) && trainsWith(init.config) && !init.config.privacy;
    if (ownText || comparesWords || (replays && trainsWith(init.config)))
      this.#outcome = new OutcomeWatch({
        engine: resting.engine,
        store,
        clock,
        ownText,
        replays,
        comparesWords,
        onEvent,
      });
  }

  /** What was measured last, on held-out data and on evaluation sets. */
  get status(): Pick<PeerStatus, 'heldOut' | 'sets' | 'outcome'> {
    const { outcome } = this;
    return { heldOut: this.#heldOut.status, sets: this.#heldOut.setStatuses, ...(outcome && { outcome }) };
  }

  get outcome(): OutcomeWatch['status'] {
    const retained = this.#return?.retained;
    return retained ? { ...this.#outcome?.status, retained } : this.#outcome?.status;
  }

  /** A peer stops soon after this event, so the outcome is measured first. */
  tellEnded(event: PeerEvent): void {
    if (this.#outcome) this.#ended = event;
    else this.#components.onEvent(event);
  }

  /** Whether the run has converged, and this peer has nothing to add. A site never trains alone. */
  get isIdle(): boolean {
    const { view, stopping } = this.#components;
    return (
      view().converged === true &&
      (this.#init.run.sites !== undefined || !stopping?.isUnfinished || this.isStopped)
    );
  }

  /** Whether this peer contributes no more, because the model recites its text. */
  get isStopped(): boolean {
    return this.#components.ownText?.isStopped ?? false;
  }

  get isMeasuringFinal(): boolean {
    return this.#isMeasuringFinal;
  }

  /** Whether it is idle, and the model is on the disk. */
  get hasConverged(): boolean {
    return this.#convergedAfter !== undefined;
  }

  /** `improving` for the contribution of this delta; `undefined` in runs without early stopping. */
  announce(delta: Pick<EncodedDelta, 'blob' | 'steps' | 'loss' | 'probe'>): boolean | undefined {
    const { stopping, view } = this.#components;
    this.#components.ownText?.noteSteps(delta.steps);
    return stopping?.announce(
      delta,
      this.#init.measures && this.#heldOut.validates,
      view().schedule?.round ?? view().head.height,
    );
  }

  /** Has the model measured that the run began with, beside training. `roundMs`: how long this peer trains for a round. */
  measureStart(roundMs?: number): void {
    // A quiz takes longer than the first round, so it follows that.
    if (this.#init.studies && !this.#components.store.lastHeight()) return;
    if (this.#init.measures) this.#heldOut.measureStart(roundMs);
  }

  /** To be called now and then, with the newest command `ending`. */
  async look(commanded: WantedEnd | undefined): Promise<void> {
    const { store, view, post } = this.#components;
    const now = view();
    if (now.phase === 'starting') return;
    saveEnd(store, now);
    if (commanded !== this.#commanded) this.#wanted = commanded;
    this.#commanded = commanded;
    this.#tellVoid(now);
    if (this.#wanted) {
      post({ kind: 'end', ...this.#wanted });
      this.#asked = this.#wanted;
      this.#wanted = undefined;
    }
    if (this.#isMeasuringFinal) return;
    if (now.phase === 'ended') await this.#lookAtEnd(now);
    else if (this.isIdle || this.hasConverged) await this.#lookAtConvergence(now);
    // If nobody else trains, no later round will come.
    else if (this.#components.ownText?.owesFinal && this.#isQuiet(now))
      await this.#measureFinal(now.head.height);
  }

  #isQuiet({ head, final }: ReplicaView): boolean {
    const { clock, isBusy } = this.#components;
    return head.height === final.height && !isBusy?.() && clock.now() - this.#settledMs >= quietRunMs / 2;
  }

  /** Returns whether the round is still the newest. */
  async #measureFinal(round: number): Promise<boolean> {
    const { view, isBusy, stopping, wake } = this.#components;
    const isCurrent = (): boolean => view().head.height === round && !isBusy?.();
    if (!this.#init.measures) return true;
    this.#isMeasuringFinal = true;
    await this.#heldOut.measureFinal(view().head.block, round, isCurrent);
    const wasIdle = this.isIdle;
    if (wasIdle) this.#components.onFinal?.();
    if (this.isIdle === wasIdle) {
      if (this.#outcome) await this.#return?.settled(round);
      await this.#outcome?.measureFinal(round, isCurrent);
    }
    this.#isMeasuringFinal = false;
    if (this.outcome?.recall && stopping?.noteFinalRecall(this.outcome.recall.share)) wake?.();
    return isCurrent();
  }

  async #lookAtEnd({ head }: ReplicaView): Promise<void> {
    const { resting, isBusy, onEvent } = this.#components;
    if (this.#ended && !isBusy?.() && (await this.#measureFinal(head.height))) {
      onEvent(this.#ended);
      this.#ended = undefined;
    }
    await resting.restAfter(engineRestMs);
  }

  /** An engine that rests has saved the model, so `murmur chat` finds the last round. */
  async #lookAtConvergence({ phase, head, final, waiting }: ReplicaView): Promise<void> {
    const { resting, isBusy, keepResult, onEvent } = this.#components;
    const isDone = phase === 'running' && head.height === final.height && waiting.length === 0;
    if (this.isIdle && isDone && !isBusy?.() && (await this.#measureFinal(head.height)) && this.isIdle)
      await resting.restAfter(0);
    // A slow peer's last delta may make one more round.
    const saved = resting.engine.pid === 0 ? head.height : this.#convergedAfter;
    const after = this.isIdle ? saved : undefined;
    // Looks overlap, and an earlier one may be keeping the result.
    if (after === this.#convergedAfter || this.#isMeasuringFinal) return;
    if (after !== undefined && keepResult) {
      this.#isMeasuringFinal = true;
      await keepResult();
      this.#isMeasuringFinal = false;
      if (!this.isIdle) return;
    }
    this.#convergedAfter = after;
    onEvent({ kind: after === undefined ? 'resumed' : 'converged', round: head.height });
  }

  /** The engine stands at this final block until the promise resolves. Who catches up measures later. */
  async settled({ id, height }: Block): Promise<void> {
    const { known, end } = this.#components.view();
    const { ownText, clock } = this.#components;
    if (ownText) this.#settledMs = clock.now();
    if (known > height + 1) return;
    // The owner's choice holds also after a crash of the engine.
    if (!this.#init.measures) return ownText?.settled(height, false);
    const occasion = await this.#heldOut.settled(id, height, height === end.rounds);
    if (height === end.rounds) this.#reportFinal(height);
    const { status } = this.#heldOut;
    if (status && occasion === 'due') this.#components.stopping?.noteLoss(status.loss, status.recall);
    if (occasion) this.#judge(height);
    await this.#return?.settled(height);
    await this.#outcome?.settled(height);
  }

  #reportFinal(last: number): void {
    const { status, setStatuses } = this.#heldOut;
    for (const measured of [...(status ? [status] : []), ...setStatuses])
      if (measured.round === last && measured.samples !== undefined)
        this.#components.onEvent({ kind: 'final-metrics', ...measured });
  }

  /** A wish is in place of the end that its owner knew. Who slept may learn that there is another one. */
  #tellVoid({ end }: ReplicaView): void {
    const asked = this.#asked;
    if (!asked || end.number === asked.number) return;
    this.#asked = undefined;
    if (this.#wanted === asked) this.#wanted = undefined;
    if (end.rounds !== asked.rounds)
      this.#components.onEvent({ kind: 'end-stays', wanted: asked.rounds, rounds: end.rounds, peers: [] });
  }

  /** The peer of a founder that was told to see progress, and does not, lets the run end. */
  #judge(round: number): void {
    const { patience } = this.#init.config;
    const best = this.#heldOut.status?.best.round ?? round;
    const { view } = this.#components;
    const rounds = patience === null ? undefined : endWithoutProgress(patience, { round, best }, view());
    if (rounds !== undefined) this.#wanted = { rounds, number: view().end.number };
  }
}
