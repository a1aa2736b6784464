/** What a peer's session does around its engine: early stopping, the recitation check, and naming the absent. */
import { EngineError, type PeerId, strangersVersion } from '@murmuration/base';
import type { FullEngine } from '@murmuration/engine';
import type { PeerConfig } from '@murmuration/peer';
import type { Execution } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { validationBytesMax } from '../../packages/peer/src/defaults.ts';
import { allowTag } from '../../packages/peer/src/memorizing/tag-consent.ts';
import { absenceOf } from '../../packages/peer/src/session/absent-peers.ts';
import { earlyStoppingOf } from '../../packages/peer/src/session/early-stopping.ts';
import { type MeasuredLoss, measureLoss } from '../../packages/peer/src/session/measure-loss.ts';
import { type OwnTextWatch, watchOwnText } from '../../packages/peer/src/session/own-text-watch.ts';
import { plannedStoppingOf, type Stopping } from '../../packages/peer/src/session/planned-stopping.ts';
import { declaredSizeOf } from '../../packages/peer/src/session/testimony-notes.ts';
import { noteImproving } from '../../packages/peer/src/session/unfinished-authors.ts';
import { hasConverged } from '../../packages/protocol/src/ledger/convergence.ts';
import { totalOf } from '../../packages/protocol/src/ledger/sample-counts.ts';
import type { LedgerState } from '../../packages/protocol/src/state.ts';
import { encode, type LabEngine } from './engine.ts';
import { blockAt, type Offer, peerOf } from './ledger.ts';

type Settings = Pick<Store, 'identity' | 'getSetting' | 'putSetting'>;

function settingsInMemory(peer: PeerId): Settings {
  const settings = new Map<string, Uint8Array>();
  return {
    identity: { peer } as Store['identity'],
    getSetting: (key) => settings.get(key),
    putSetting: (key, value) => void settings.set(key, value),
  };
}

const unless =
  (code: EngineError['code']) =>
  (error: unknown): undefined => {
    if (!(error instanceof EngineError && error.code === code)) throw error;
  };

/** A block, and the ledger's state after it. */
export interface Round {
  readonly execution: Execution;
  readonly offers: readonly Offer[];
  readonly state: LedgerState;
}

export class LabPeer {
  readonly index: number;
  readonly own: LabEngine;
  /** The calls that a session makes on a child process all return promises here, too. */
  readonly #engine: FullEngine;
  readonly #config: PeerConfig;
  readonly #store: Settings;
  readonly #stopping: Stopping | undefined;
  readonly #ownText: OwnTextWatch | undefined;
  #validates = true;
  #step = 0;
  #sentStep = 0;
  #sequence = 0;
  #height = 0;
  #ledger: LedgerState;

  constructor(index: number, own: LabEngine, config: PeerConfig, genesis: LedgerState) {
    const { state } = own;
    const { run, runId, self } = own.init;
    const store = settingsInMemory(self);
    if (config.memorize !== undefined) allowTag(store);
    this.index = index;
    this.own = own;
    this.#engine = own.engine as unknown as FullEngine;
    this.#config = config;
    this.#store = store;
    this.#ledger = genesis;
    this.#stopping =
      plannedStoppingOf(run, state) ??
      earlyStoppingOf({ run, config, dataRevision: undefined }, state, store);
    this.#ownText = watchOwnText({ run, runId, config }, state, { engine: this.#engine, store });
  }

  get isReciting(): boolean {
    return this.#ownText?.isStopped ?? false;
  }

  get #isIdle(): boolean {
    return this.isReciting || (hasConverged(this.#ledger) && !this.#stopping?.isUnfinished);
  }

  get #round(): number {
    return this.#height - (this.#ledger.restartedAt ?? 0);
  }

  get #roundSteps(): number {
    return this.own.state.privacy?.roundSteps ?? this.own.init.run.round.steps;
  }

  async #train(steps: number, connected: readonly PeerId[], round = this.#round): Promise<void> {
    if (steps <= 0) return;
    const [ledger, height] = [this.#ledger, this.#height];
    const view = { roster: ledger, head: { block: blockAt(height), height }, tokens: ledger.tokens };
    const plan = {
      steps,
      round,
      ...(ledger.samples && { samples: totalOf(ledger.samples) }),
      absence: absenceOf(this.own.init.run, view, {
        connected,
        isOffline: connected.length === 0,
        store: this.#store,
        formerVolunteers: [],
      }),
    };
    const progress = await this.#engine.train(plan).catch(unless('budget-spent'));
    this.#step = progress?.step ?? this.#step;
  }

  /** A round's steps without a quorum, on the last model that it knows. Returns whether it made any. */
  async trainAlone(): Promise<boolean> {
    const before = this.#step;
    const rounds = Math.floor((before - this.#sentStep) / this.#roundSteps);
    if (!this.#isIdle) await this.#train(this.#roundSteps, [], this.#round + rounds);
    return this.#step > before;
  }

  /** Trains for a round. Returns nothing if the run has converged, the budget is spent, or the model recites. */
  async contribute(connected: readonly PeerId[]): Promise<Offer | undefined> {
    if (this.#isIdle) return undefined;
    const { run } = this.own.init;
    await this.#train(this.#sentStep + this.#roundSteps - this.#step, connected);
    if (this.#step === this.#sentStep) return undefined;
    const delta = await encode(this.own.engine);
    this.#sentStep = this.#step;
    await this.#train(Math.min(this.#roundSteps, run.round.overlapSteps), connected);
    this.#ownText?.noteSteps(delta.steps);
    const improving = this.#stopping?.announce(delta, this.#validates, this.#round);
    const text = declaredSizeOf({ run, state: this.own.state });
    const testimony =
      run.protocol >= strangersVersion
        ? { text, scores: null, results: null, ...(improving !== undefined && { improving }) }
        : undefined;
    return { trainee: this, delta, sequence: this.#sequence++, testimony };
  }

  /** Applies the rounds that it lacks. */
  async follow(rounds: readonly Round[]): Promise<void> {
    for (const round of rounds.filter(({ execution }) => execution.height > this.#height))
      await this.#apply(round);
  }

  async #apply({ execution, offers, state }: Round): Promise<void> {
    [this.#ledger, this.#height] = [state, execution.height];
    const block = blockAt(execution.height);
    noteImproving(
      this.#store,
      offers.map((offer) => ({ ...offer, author: peerOf(offer.trainee.index) })),
      () => true,
    );
    const blobs = new Map(offers.map(({ delta }) => [delta.blob, delta.bytes]));
    const own = offers.filter(({ trainee }) => trainee === this).map(({ delta }) => delta.blob);
    await this.#engine.apply(block, execution, blobs, own);
    await this.#engine.settle(block);
    if (this.#validates && this.#stopping?.isValidationDue) await this.#validate(this.#stopping);
    await this.#ownText?.settled(execution.height, false);
  }

  /** Of the shared model on this peer's validation split, if it has one. */
  #loss(bytesMax: number): Promise<MeasuredLoss | undefined> {
    return measureLoss(this.#engine, { config: this.#config, set: undefined, bytesMax }).catch(
      unless('too-little-text'),
    );
  }

  async #validate(stopping: Stopping): Promise<void> {
    const rows = stopping.validationRows;
    const measured = await this.#loss(rows ? rows * ((await this.#loss(1))?.bytes ?? 1) : validationBytesMax);
    if (measured) stopping.noteLoss(measured.loss, measured.report?.recall);
    else this.#validates = false;
  }
}
