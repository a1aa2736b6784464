/**
 * A peer that trains a language or speech model goes on without a quorum. Its steps stay in the local parameters, and so in every
 * checkpoint. When it meets a voter, blocks move those parameters along, and its next delta has the steps.
 */
import { taskTraitsOf } from '@murmuration/base';
import type { RosterView } from '@murmuration/protocol';
import { offline } from '../defaults.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import type { EngineScope } from '../running/engine-attachment.ts';
import type { OwnTextWatch } from './own-text-watch.ts';
import type { Stopping } from './planned-stopping.ts';

interface OfflineTrainingComponents
  extends Pick<
    EngineScope,
    'run' | 'state' | 'clock' | 'view' | 'progress' | 'wake' | 'onEvent' | 'network'
  > {
  readonly stopping: Stopping | undefined;
  readonly ownText: OwnTextWatch | undefined;
}

/** Sites and pools make no step alone. */
export const trainsOffline = ({ run, trains }: Pick<EngineScope, 'run' | 'trains'>): boolean =>
  trains &&
  run.trusted !== undefined &&
  taskTraitsOf(run.data).trainsAlone === true &&
  !run.sites &&
  !run.pools;

export class OfflineTraining {
  #stepsMax: number | undefined;
  readonly #components: OfflineTrainingComponents;
  #quorumMs: number;
  #step: number;
  #isChecking = false;

  constructor(components: OfflineTrainingComponents) {
    this.#components = components;
    this.#quorumMs = components.clock.now();
    this.#step = components.state.step;
  }

  /** Of steps that no delta has yet; `undefined` with a quorum. */
  get stepsMax(): number | undefined {
    return this.#stepsMax;
  }

  /** Nothing may be trained or sent meanwhile. */
  get isChecking(): boolean {
    return this.#isChecking;
  }

  get status(): Pick<PeerStatus, 'withoutQuorum'> {
    const { stepsMax } = this;
    const { progress, state } = this.#components;
    const steps = (progress() ?? state).stepsSinceEncode ?? 0;
    return stepsMax ? { withoutQuorum: { steps, stepsMax } } : {};
  }

  look(): void {
    const { clock, view, wake, network } = this.#components;
    const { lacksQuorum, peersMissing, phase }: RosterView = view();
    // A friend may leave before this peer has caught up with it.
    const mayTrain = phase === 'running' || (phase === 'syncing' && network.connected().length === 0);
    if (!lacksQuorum || peersMissing || !mayTrain) this.#quorumMs = clock.now();
    const stepsMax = clock.now() - this.#quorumMs >= offline.afterMs ? this.#bound() : undefined;
    if (stepsMax === this.#stepsMax) return;
    this.#stepsMax = stepsMax;
    wake();
  }

  async noteStep(step: number): Promise<void> {
    const { ownText, view, wake } = this.#components;
    const steps = step - this.#step;
    this.#step = step;
    if (!this.#stepsMax || !ownText) return;
    ownText.noteSteps(steps);
    if (!ownText.isCheckDue || this.#isChecking) return;
    this.#isChecking = true;
    await ownText.checkUnsent(view().head.height);
    this.#isChecking = false;
    wake();
  }

  /** With a quorum, a delta has the steps of one round, and at most as many that overlapped the one before. */
  noteDelta({ steps }: { readonly steps: number }): void {
    if (steps > 2 * this.#roundSteps) this.#components.onEvent({ kind: 'offline-steps-sent', steps });
  }

  get #roundSteps(): number {
    const { run, state } = this.#components;
    return state.privacy?.roundSteps ?? run.round.steps;
  }

  /** Some rounds are left for the meeting, in which the peers' updates are reconciled. */
  #bound(): number {
    const { stopping, view } = this.#components;
    const { end, head } = view();
    const roundSteps = this.#roundSteps;
    const rounds = Math.min(offline.roundsMax, end.rounds - head.height);
    const steps = Math.min(rounds * roundSteps, stopping?.stepsExpected ?? Number.POSITIVE_INFINITY);
    return Math.max(0, Math.floor(steps) - offline.jointRounds * roundSteps);
  }
}
