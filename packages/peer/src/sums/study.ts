/**
 * Secure aggregation at one peer of a run with sites. `SecureSums` has the state, and `SumExchange` copies it between
 * neighbors. The study stores each finished sum and derives the next query. At a site, it has the engine answer that query,
 * once `FrozenRows` has recorded on which rows.
 */
import { type Cid, type PeerId, runDigest } from '@murmuration/base';
import { readLedgerEntry } from '@murmuration/protocol';
import {
  encodeQuery,
  nextQuery,
  type Query,
  readSums,
  SecureError,
  SecureSums,
  type StepSums,
  type SummedSettings,
} from '@murmuration/secure';
import { type Store, verifySignature } from '@murmuration/store';
import { siteMissingMs, siteSlowMs } from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { trainsWith } from '../peer-config.ts';
import type { Session } from '../session/session.ts';
import type { FrozenRows } from './frozen-rows.ts';
import { recordMetricsQuery } from './measured-models.ts';
import { storedTranscripts, storeTranscript } from './stored-transcripts.ts';
import { SumExchange, type SumExchangeComponents } from './sum-exchange.ts';

interface StudyInit {
  readonly runId: Cid;
  /** Absent in a run without exact sums. */
  readonly data: SummedSettings | undefined;
  readonly sites: readonly PeerId[];
}

interface StudyComponents extends Pick<SumExchangeComponents, 'clock' | 'network' | 'signal'> {
  readonly store: Pick<Store, 'identity' | 'entries' | 'getSetting' | 'putSetting'>;
  /** Absent at a peer without data, which only relays. */
  readonly rows: Pick<FrozenRows, 'approveAnswer'> | undefined;
  session(): Pick<Session, 'finalRound' | 'scope' | 'hasFailed'> | undefined;
  readonly steps: Pick<StepSums, 'absent' | 'spent' | 'missing' | 'changed'>;
  onEvent(event: PeerEvent): void;
  onFailure(error: unknown): void;
}

/** The open step, and the final round as far as it is known. It has no query while the metrics wait for that round. */
interface Turn {
  readonly step: number;
  readonly round: number | undefined;
  readonly query: Query | undefined;
  readonly sinceMs: number;
}

export class Study {
  readonly exchange: SumExchange;
  readonly #init: StudyInit;
  readonly #components: StudyComponents;
  readonly #sums: SecureSums;
  #stored: number;
  #turn: Turn | undefined;
  #answered: Turn | undefined;
  /** The next change of the training's sums, and since when it is awaited. */
  #awaited: { readonly change: Promise<void>; readonly sinceMs: number } | undefined;
  #isAnswering = false;
  #hasBadMasks = false;
  #isComplete: boolean;

  constructor(init: StudyInit, components: StudyComponents) {
    const { store, rows } = components;
    const transcripts = storedTranscripts(store);
    this.#init = init;
    this.#components = components;
    this.#sums = new SecureSums(
      { run: runDigest(init.runId), sites: init.sites, verify: verifySignature },
      init.data && rows && store.identity,
    );
    for (const transcript of transcripts) this.#sums.takeTranscript(transcript);
    this.#stored = transcripts.length;
    this.#isComplete = this.#areAllStored();
    this.exchange = new SumExchange(store.identity.peer, {
      ...components,
      sums: this.#sums,
      onTaken: () => this.#advance(),
      onError: (error) => this.#fail(error),
    });
  }

  get status(): NonNullable<PeerStatus['secure']> {
    const { sums, missing } = this.#sums;
    const { spent } = this.#components.steps;
    const turn = this.#turn;
    const isOverdue = turn?.query && this.#components.clock.now() - turn.sinceMs > siteMissingMs;
    return {
      sites: this.#init.sites.length,
      sums: sums.length,
      complete: this.#isComplete,
      missing: [...new Set([...(isOverdue ? missing : []), ...this.#missingInTraining()])],
      ...(spent.length > 0 && { spent }),
    };
  }

  /** To be called now and then. */
  look(): void {
    if (!this.#init.data) return;
    this.#advance();
    this.exchange.look();
  }

  #areAllStored(): boolean {
    const { data } = this.#init;
    return !data || readSums(data, this.#sums.sums.slice(0, this.#stored)).pending.length === 0;
  }

  #missingInTraining(): readonly PeerId[] {
    const { steps, session } = this.#components;
    const change = steps.changed();
    if (this.#awaited?.change !== change) this.#awaited = { change, sinceMs: this.#components.clock.now() };
    const isOverdue =
      this.#components.clock.now() - this.#awaited.sinceMs >
      (steps.absent.length > 0 ? siteMissingMs : siteSlowMs);
    return isOverdue && session()?.finalRound === undefined ? steps.missing : [];
  }

  #advance(): void {
    const { store, signal, onEvent } = this.#components;
    if (signal.aborted || !this.#init.data) return;
    const { sums, statements } = this.#sums;
    for (const { step, transcript } of sums.slice(this.#stored)) {
      storeTranscript(store, step, transcript);
      this.#stored = step + 1;
      this.#isComplete = this.#areAllStored();
      onEvent({ kind: 'summed', step, complete: this.#isComplete });
    }
    this.exchange.publish();
    const turn = this.#currentTurn();
    // Until all sites are there nothing can leave, and an owner may still correct its data.
    if (statements.length === this.#init.sites.length && turn !== this.#answered && !this.#isAnswering)
      this.#answer(turn).catch((error: unknown) => this.#fail(error));
  }

  #currentTurn(): Turn {
    const { store, session } = this.#components;
    const { sums } = this.#sums;
    const round = session()?.finalRound;
    if (this.#turn?.step === sums.length && this.#turn.round === round) return this.#turn;
    const [entry] = round === undefined ? [] : store.entries(round, 1);
    const final = entry && {
      round: entry.height,
      tensors: readLedgerEntry(entry.bytes, this.#init.runId).tensors,
    };
    const query = this.#init.data && nextQuery(this.#init.data, sums, final);
    this.#turn = { step: sums.length, round: final?.round, query, sinceMs: this.#components.clock.now() };
    return this.#turn;
  }

  async #answer(turn: Turn): Promise<void> {
    const { store, rows, signal, session } = this.#components;
    const asked = session();
    const hasRows = asked && trainsWith(asked.scope.config) && !asked.scope.signal.aborted;
    if (!rows || !hasRows || !turn.query || !this.#init.data) return;
    let vector: BigInt64Array;
    this.#isAnswering = true;
    try {
      vector = await asked.scope.engine.answerQuery(turn.query);
      await rows.approveAnswer();
    } catch (error) {
      // The next look asks the next engine, or about the next model.
      if (signal.aborted || asked.hasFailed || asked !== session() || turn !== this.#currentTurn()) return;
      throw error;
    } finally {
      this.#isAnswering = false;
    }
    this.#answered = turn;
    const query = encodeQuery(this.#init.data, turn.query);
    if (turn.query.kind === 'metrics') recordMetricsQuery(store, query);
    this.#sums.answer(turn.step, query, vector);
    this.#advance();
  }

  /** Another site's wrong masks stop the sum, and not this peer. */
  #fail(error: unknown): void {
    const { onEvent, onFailure } = this.#components;
    if (!(error instanceof SecureError && error.code === 'bad-masks')) onFailure(error);
    else if (!this.#hasBadMasks) {
      this.#hasBadMasks = true;
      onEvent({ kind: 'sum-failed', reason: error.message });
    }
  }
}
