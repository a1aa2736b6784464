/** What a peer's session does around its engine: early stopping, the recitation check, and naming the absent. */
import { EngineError, type PeerId, strangersVersion } from '@murmuration/base';
import type { FullEngine } from '@murmuration/engine/internal';
import type { PeerConfig } from '@murmuration/peer';
import type { Execution } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { validationBytesMax } from '../../packages/peer/src/defaults.ts';
import { allowTag } from '../../packages/peer/src/memorizing/tag-consent.ts';
import { absenceOf, enableUntaggedReplay } from '../../packages/peer/src/session/absent-peers.ts';
import { earlyStoppingOf } from '../../packages/peer/src/session/early-stopping.ts';
import { type MeasuredLoss, measureLoss } from '../../packages/peer/src/session/measure-loss.ts';
import { type OwnTextWatch, watchOwnText } from '../../packages/peer/src/session/own-text-watch.ts';
import { plannedStoppingOf, type Stopping } from '../../packages/peer/src/session/planned-stopping.ts';
import { declaredSizeOf } from '../../packages/peer/src/session/testimony-notes.ts';
import { hasConverged } from '../../packages/protocol/src/ledger/convergence.ts';
import { totalOf } from '../../packages/protocol/src/ledger/sample-counts.ts';
import type { LedgerState } from '../../packages/protocol/src/state.ts';
import { encode, type LabEngine } from './engine.ts';
import { blockAt, type Offer } from './ledger.ts';

type Settings = Pick<Store, 'identity' | 'getSetting' | 'putSetting' | 'lastHeight'>;

function settingsInMemory(peer: PeerId): Settings {
  const settings = new Map<string, Uint8Array>();
  return {
    identity: { peer } as Store['identity'],
    getSetting: (key) => settings.get(key),
    putSetting: (key, value) => void settings.set(key, value),
    lastHeight: () => 0,
  };
}

const unless =
  (code: EngineError['code']) =>
  (error: unknown): undefined => {
    if (!(error instanceof EngineError && error.code === code)) throw error;
  };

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

  constructor(index: number, own: LabEngine, config: PeerConfig) {
    const { state } = own;
    const { run, runId, self } = own.init;
    const store = settingsInMemory(self);
    if (config.memorize !== undefined) allowTag(store);
    enableUntaggedReplay(store);
    this.index = index;
    this.own = own;
    this.#engine = own.engine as unknown as FullEngine;
    this.#config = config;
    this.#store = store;
    this.#stopping =
      plannedStoppingOf(run, state) ??
      earlyStoppingOf({ run, config, dataRevision: undefined }, state, store);
    this.#ownText = watchOwnText({ run, runId, config }, state, { engine: this.#engine, store });
  }

  get isReciting(): boolean {
    return this.#ownText?.isStopped ?? false;
  }

  /** Trains for a round. Returns nothing if the run has converged, the budget is spent, or the model recites. */
  async contribute(
    ledger: LedgerState,
    height: number,
    connected: readonly PeerId[],
  ): Promise<Offer | undefined> {
    if (this.isReciting || (hasConverged(ledger) && !this.#stopping?.isUnfinished)) return undefined;
    const { run } = this.own.init;
    const view = { roster: ledger, head: { block: blockAt(height), height }, tokens: ledger.tokens };
    const plan = {
      round: height - (ledger.restartedAt ?? 0),
      ...(ledger.samples && { samples: totalOf(ledger.samples) }),
      absence: absenceOf(run, view, { connected, store: this.#store, formerVolunteers: [] }),
    };
    const train = async (steps: number): Promise<void> => {
      if (steps <= 0) return;
      const progress = await this.#engine.train({ ...plan, steps }).catch(unless('budget-spent'));
      this.#step = progress?.step ?? this.#step;
    };
    const roundSteps = this.own.state.privacy?.roundSteps ?? run.round.steps;
    await train(this.#sentStep + roundSteps - this.#step);
    if (this.#step === this.#sentStep) return undefined;
    const delta = await encode(this.own.engine);
    this.#sentStep = this.#step;
    await train(Math.min(roundSteps, run.round.overlapSteps));
    this.#ownText?.noteSteps(delta.steps);
    const improving = this.#stopping?.announce(delta, this.#validates, plan.round);
    const text = declaredSizeOf({ run, state: this.own.state });
    const testimony =
      run.protocol >= strangersVersion
        ? { text, scores: null, results: null, ...(improving !== undefined && { improving }) }
        : undefined;
    return { trainee: this, delta, sequence: this.#sequence++, testimony };
  }

  /** An offline peer follows, too: it would replay the blocks on its return. */
  async follow(execution: Execution, offers: readonly Offer[]): Promise<void> {
    const block = blockAt(execution.height);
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
