/** Early stopping in a run with a probe (R160): a peer is unfinished while θ shows that it owes a message. */
import type { Cid } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { RosterView } from '@murmuration/protocol';
import type { TrainerPort } from '@murmuration/session';
import type { Store } from '@murmuration/store';
import type { ProbeOrder, ProbeStatus } from '@murmuration/training';
import { excludedPeers } from '../connecting/stored-exclusions.ts';
import { probeValidationSteps, validationBatches } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { getJson, putJson } from '../json-settings.ts';
import type { EngineScope } from '../running/engine-attachment.ts';

const withdrawalSetting = 'withdraws-sums';

/** The sample count that a site declares with its withdrawal, and at no other time. Its samples then weigh nothing (R147). */
export const withdrawnCount = 1;

/** For good: the peer takes its sums out of the model whenever it finds them there. */
export const recordSumsWithdrawal = (store: Pick<Store, 'putSetting'>): void =>
  putJson(store, withdrawalSetting, true);

export class ProbeWatch {
  readonly validationRows: number;
  readonly stepsExpected = 0;
  readonly trainer: TrainerPort;
  readonly #scope: EngineScope;
  #withdraws: boolean;
  #status: ProbeStatus | undefined;
  /** The block that the status is of. */
  #block: Cid | undefined;
  /** Who was present then, if that matters. */
  #present: string | undefined;
  #isLooking = false;
  #unvalidatedSteps = 0;
  isUnfinished = false;

  constructor(scope: EngineScope) {
    const { engine, store, run } = scope;
    this.#scope = scope;
    this.#withdraws = getJson<boolean>(store, withdrawalSetting) === true;
    this.validationRows = run.batch * validationBatches;
    this.trainer = {
      train: (plan) => engine.train({ ...plan, probe: this.#order }),
      pause: () => engine.pause(),
      encode: (from) => engine.encode({ ...from, probe: this.#order }),
    };
  }

  get status(): Pick<PeerStatus, 'probe'> {
    if (!this.#status) return {};
    const { duty: _, ...probe } = this.#status;
    return { probe };
  }

  /** A backup may be older than the withdrawal, so the ledger counts, too. */
  get withdraws(): boolean {
    const { view, self, store } = this.#scope;
    const { roster }: RosterView = view();
    if (
      !this.#withdraws &&
      roster?.samples?.some(({ peer, count }) => peer === self && count === withdrawnCount)
    ) {
      recordSumsWithdrawal(store);
      this.#withdraws = true;
    }
    return this.#withdraws;
  }

  get #order(): ProbeOrder {
    const { self, network, store } = this.#scope;
    const present = [...new Set([self, ...network.connected(), ...excludedPeers(store)])];
    return { withdraws: this.withdraws, present };
  }

  /** Only sums that wait for a site depend on who is connected. */
  get #awaited(): string | undefined {
    return this.#status?.obstacle === 'site-absent' ? this.#order.present?.join() : undefined;
  }

  /** Whether `isUnfinished` may be out of date. */
  get isStale(): boolean {
    return this.#block !== this.#scope.view().head.block || this.#present !== this.#awaited;
  }

  get isValidationDue(): boolean {
    return this.#unvalidatedSteps >= probeValidationSteps;
  }

  /** A snapshot, a restart or a rewind settles no block. */
  async look(): Promise<void> {
    const { view, loop } = this.#scope;
    if (!this.isStale || this.#isLooking || view().phase !== 'running' || loop().isBusy) return;
    this.#isLooking = true;
    await this.refresh(view().head.block).finally(() => {
      this.#isLooking = false;
    });
  }

  /** The engine must stand at the block. */
  async refresh(block: Cid): Promise<void> {
    const { engine, wake, onEvent, view } = this.#scope;
    const order = this.#order;
    const status = await engine.probeStatus(order);
    this.#present = status?.obstacle === 'site-absent' ? order.present?.join() : undefined;
    const [before, wasUnfinished] = [JSON.stringify(this.status), this.isUnfinished];
    [this.#status, this.#block, this.isUnfinished] = [status, block, status?.duty !== undefined];
    const { probe } = this.status;
    if (probe && JSON.stringify(this.status) !== before)
      onEvent({ kind: 'probe', round: view().head.height, ...probe });
    if (this.isUnfinished && !wasUnfinished) wake();
    if (status?.obstacle === 'fine-tuned' && view().phase === 'running' && view().head.height >= view().known)
      this.#scope.life.fail(
        new PeerError(
          "Cannot add class sums with --privacy: they would discard this run's fine-tuning, which validated better, and " +
            'a private site cannot repeat it. Ask the founder for a run with --privacy, or follow this one with --observer.',
          { code: 'bad-settings' },
        ),
      );
  }

  noteLoss(): void {
    this.#unvalidatedSteps = 0;
  }

  noteFinalRecall(): boolean {
    return false;
  }

  noteSpent(): void {
    this.isUnfinished = false;
  }

  /** Returns `improving` for a delta's contribution: sums need a report, and a step needs the others' steps. */
  announce({ probe, steps }: Pick<EncodedDelta, 'probe' | 'steps'>): boolean {
    if (probe === 'step') this.#unvalidatedSteps += steps;
    this.isUnfinished = false;
    return probe !== 'report';
  }
}
