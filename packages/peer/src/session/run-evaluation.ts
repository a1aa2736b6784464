/**
 * What a session does about the run's evaluation sets: measures certified states on them, says what it found until the
 * ledger has it, and notes what members agree on. θ of what was measured is kept, since founders may release it.
 */

import { decodeSet, type EvaluationSet } from '@murmuration/datasets';
import type { Engine } from '@murmuration/engine';
import {
  type AgreedResults,
  type Block,
  type Evaluations,
  holdOf,
  nameResults,
  type ReplicaView,
} from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { evaluatedBytesMax, evaluatedStatesMax } from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { knownResults, noteResults, ownResults, putOwnResults } from '../releases/known-results.ts';
import { releasesIn } from '../releases/stored-releases.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';

type RunEvaluationInit = Pick<EngineScope, 'run' | 'self'>;

interface RunEvaluationComponents {
  readonly engine: Pick<Engine, 'evaluateSets' | 'snapshot'>;
  readonly store: Pick<
    Store,
    'directory' | 'entries' | 'getBlob' | 'getSetting' | 'putSetting' | 'keepEvaluatedState'
  >;
  /** Aborts when the session ends: what the engine leaves undone then is no news. */
  readonly signal: AbortSignal;
  /** Whether contributions will follow, with which the peer says what it found. */
  trains(): boolean;
  view(): Pick<ReplicaView, 'voters' | 'evaluations' | 'end' | 'final'>;
  onEvent(event: PeerEvent): void;
}

export class RunEvaluation {
  readonly #init: RunEvaluationInit;
  readonly #components: RunEvaluationComponents;
  /** What this peer found last. */
  #own: AgreedResults | undefined;
  #seen: Evaluations | undefined;
  #isMeasuring = false;
  /**
   * Of the heights that the run asks for it measures every so many-th, a power of two: as many as it has time for. So
   * voters of different speeds measure some heights together.
   */
  #stride = 1;
  /** Whether the newest agreed results are beyond a limit. */
  #isHeld: boolean;

  constructor(init: RunEvaluationInit, components: RunEvaluationComponents) {
    this.#init = init;
    this.#components = components;
    this.#own = ownResults(components.store);
    this.#isHeld = holdOf(init.run, knownResults(components.store).agreed) !== undefined;
  }

  /**
   * The engine stands at this final block until the promise resolves; it measures a copy, which may take longer. Only
   * voters' results count. A state that comes while another one is measured is left out, but for the last.
   */
  async settled({ height }: Pick<Block, 'height'>): Promise<void> {
    const { run, self } = this.#init;
    const { engine, trains, view } = this.#components;
    const { voters, end } = view();
    // Nobody can say in a later block what it found about the last one. Founders may release that all the same.
    const isLast = run.evaluation !== undefined && height === end.rounds;
    const isDue = isLast || (this.#isAsked(height, this.#stride) && !this.#isMeasuring && trains());
    if (!isDue || !voters.includes(self)) return;
    try {
      const sets = await this.#readSets();
      void this.#note(height, engine.evaluateSets(sets));
      await this.#keepState(height);
    } catch (error) {
      this.#tellFailure(height, error);
    }
  }

  async #note(height: number, measured: ReturnType<Engine['evaluateSets']>): Promise<void> {
    this.#isMeasuring = true;
    try {
      const results = await measured;
      this.#own = { height, values: results.map(({ value }) => value) };
      putOwnResults(this.#components.store, this.#own);
      this.#noteDuration(this.#components.view().final.height - height);
    } catch (error) {
      this.#tellFailure(height, error);
    }
    this.#isMeasuring = false;
  }

  /** The peer goes on without: others may have measured this state, and there are later ones. */
  #tellFailure(round: number, error: unknown): void {
    const { signal, onEvent } = this.#components;
    if (!signal.aborted) onEvent({ kind: 'not-evaluated', round, reason: (error as Error).message });
  }

  /** What the ledger does not have yet, for the next contribution. */
  unsaid(): AgreedResults | null {
    const { reports = [], agreed = [] } = this.#components.view().evaluations ?? {};
    const { height = 0 } = this.#own ?? {};
    const isSaid =
      !this.#isAsked(height) ||
      height <= (agreed.at(-1)?.height ?? 0) ||
      reports.some((report) => report.peer === this.#init.self && report.height === height);
    return isSaid ? null : (this.#own ?? null);
  }

  #isAsked(height: number, stride = 1): boolean {
    const { evaluation } = this.#init.run;
    return evaluation !== undefined && height % (stride * evaluation.every) === 0;
  }

  /** Half of the time is left for training alone, and for rounds that are shorter than these were. */
  #noteDuration(rounds: number): void {
    const { every = 1 } = this.#init.run.evaluation ?? {};
    this.#stride = 1;
    while (this.#stride * every < 2 * rounds) this.#stride *= 2;
  }

  /** Called when the replica may have come further. */
  look(): void {
    const { store, view, onEvent } = this.#components;
    const { evaluations } = view();
    if (!evaluations || evaluations === this.#seen) return;
    this.#seen = evaluations;
    for (const { height, values } of noteResults(store, evaluations)) {
      const results = nameResults(this.#init.run, values);
      const wasHeld = this.#isHeld;
      this.#isHeld = results.some(({ isBeyond }) => isBeyond);
      onEvent({ kind: 'evaluated', round: height, results, isHeld: this.#isHeld, wasHeld });
    }
  }

  async #readSets(): Promise<readonly EvaluationSet[]> {
    const { sets = [] } = this.#init.run.evaluation ?? {};
    return Promise.all(
      sets.map(async ({ name, kind, file }) => {
        const bytes = await this.#components.store.getBlob(file);
        if (!bytes) throw new Error(`the evaluation set ${name} is missing from the data directory`);
        return decodeSet(kind, bytes);
      }),
    );
  }

  /**
   * Beside it stay those of the newest release and of the newest agreed results: founders take their time to look, and
   * small models take little room.
   */
  async #keepState(round: number): Promise<void> {
    const { engine, store, view } = this.#components;
    const { run, self } = this.#init;
    const count = Math.max(1, Math.floor(evaluatedBytesMax / (4 * run.initial.parameters)));
    const agreed = knownResults(store).agreed.slice(-Math.min(count, evaluatedStatesMax));
    const released = releasesIn(store, run).find(({ isValid }) => isValid);
    const { reports = [] } = view().evaluations ?? {};
    // Agreement on them may come after the next measurement.
    const awaited = [...reports.filter(({ peer }) => peer === self), ...(this.#own ? [this.#own] : [])];
    const others = [...agreed, ...(released ? [released] : []), ...(count > 1 ? awaited : [])].map(
      ({ height }) => height,
    );
    const { path } = await engine.snapshot();
    await store.keepEvaluatedState({ round, path }, others);
  }
}

export function attachEvaluation(scope: EngineScope): EngineAttachment {
  const evaluation = new RunEvaluation(scope, { ...scope, trains: () => scope.trains && !scope.rests() });
  return {
    onHandled: () => evaluation.look(),
    onSettled: (block) => evaluation.settled(block),
    onAnnounce: () => ({ results: evaluation.unsaid() }),
  };
}
