/**
 * Measures the common model now and then on what nobody trains on, a part of this peer's data and the owner's
 * evaluation sets, and keeps the state of the round that was best on the former. The same samples are measured each
 * time, so that rounds can be compared.
 *
 * Round 0 and a few early rounds are measured besides, for the curves. They leave the schedule as it is, and early
 * stopping does not count them.
 */
import {
  type ComputeSettings,
  computeDefaults,
  hour,
  type SampleSettings,
  type TextSettings,
} from '@murmuration/base';
import type { Engine } from '@murmuration/engine';
import type { BlockId } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { heldFileOf, WriteBudget, writeShares } from '@murmuration/system';
import {
  earlyPointsMax,
  earlyPointsMissedMax,
  heldOutFirstMs,
  heldOutFirstShare,
  heldOutMinMs,
  heldOutRoundShare,
  heldOutTimeShare,
  heldOutTrialsMax,
  validationBytesMax,
} from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { getJson, putJson } from '../json-settings.ts';
import {
  bestOf,
  type HeldOutStatus,
  measuredCurve,
  measuredRounds,
  putMeasured,
  startSample,
} from '../measured-rounds.ts';
import { putOutcome, validatedBytesSetting } from '../outcome.ts';
import { type PeerConfig, takesJobs, trainsWith } from '../peer-config.ts';
import type { EarlyStopping } from './early-stopping.ts';
import { type EvaluationSet, evaluationSets, type SetStatus, setStatuses } from './evaluation-sets.ts';
import { type MeasuredLoss, measureLoss } from './measure-loss.ts';
import { keptReports, putReport } from './measured-metrics.ts';
import { validationBytes } from './validation-size.ts';

const sizeSetting = 'held-out-bytes';

/** Returns the bytes of data used for each periodic evaluation; 0 until that size is chosen. */
export const measuredBytes = (store: Pick<Store, 'getSetting'>): number =>
  Math.max(0, getJson<number>(store, sizeSetting) ?? 0);

function heldOutStatus(store: Pick<Store, 'metrics' | 'getSetting'>): HeldOutStatus | undefined {
  const rounds = measuredRounds(store);
  const [newest, best] = [rounds.at(-1), bestOf(rounds)];
  const report = keptReports(store).find(({ round }) => round === newest?.round);
  return newest && best && { ...newest, best, ...report };
}

/** One measurement; without a set that of the peer's own data. */
interface Measured {
  readonly block: BlockId;
  readonly round: number;
  readonly set: EvaluationSet | undefined;
  /** How long the round took; 0 where that is unknown. */
  readonly roundMs: number;
  readonly isLast?: boolean;
  /** Whether the engine still stands at the block; absent if it waits there. */
  isCurrent?(): boolean;
}

/** Why the held-out part was measured: it was time, or the curve has few points. */
export type Occasion = 'due' | 'early';

interface HeldOutLossComponents {
  readonly engine: Pick<Engine, 'evaluate' | 'snapshot'>;
  readonly store: Pick<
    Store,
    'metrics' | 'bestState' | 'keepBestState' | 'putMetric' | 'getSetting' | 'putSetting' | 'atomically'
  >;
  readonly config: Pick<PeerConfig, 'data' | keyof TextSettings | 'evaluate' | 'role'> &
    Partial<Pick<PeerConfig, 'patience' | 'privacy'>> &
    Pick<ComputeSettings, 'dailyWrites'>;
  /** In runs with early stopping it decides when to measure, in place of the clock. */
  readonly stopping?: Pick<EarlyStopping, 'isValidationDue' | 'validationRows'> | undefined;
  /** Study material is validated by a quiz, whose size is fixed. It takes as long as a step or two. */
  readonly studies?: boolean | undefined;
  /** What the run's samples are; text unless given. */
  readonly samples?: SampleSettings | undefined;
  onEvent(event: PeerEvent): void;
}

export class HeldOutLoss {
  readonly #components: HeldOutLossComponents;
  readonly #sets: readonly EvaluationSet[];
  /** What is measured: the peer's own data, where it trains, and each set. */
  #all: readonly (EvaluationSet | undefined)[];
  /** What of it is still to come this time: one after a round, so that none waits for long. */
  #waiting: (EvaluationSet | undefined)[] = [];
  readonly #bestWrites: WriteBudget;
  readonly #unreadable = new Set<EvaluationSet>();
  /** Resolves when round 0 is measured; absent until that has begun. */
  #start: Promise<void> | undefined;
  /** Rounds that it could have measured. */
  #followed = 0;
  #settledMs: number | undefined;
  /** This time, and since the start. */
  #spentMs = 0;
  #spentInAllMs = 0;
  #notBeforeMs = 0;
  #isOff = false;
  #finalRound = 0;
  #status: HeldOutStatus | undefined;
  #setStatuses: readonly SetStatus[];

  constructor(components: HeldOutLossComponents) {
    const { store, config } = components;
    this.#components = components;
    this.#sets = evaluationSets(config.evaluate);
    this.#all = [...(trainsWith(config) && !takesJobs(config) ? [undefined] : []), ...this.#sets];
    this.#bestWrites = new WriteBudget({
      dailyWrites: config.dailyWrites ?? computeDefaults.dailyWrites,
      share: writeShares.bestState,
      burstMs: (24 * hour * writeShares.firstBestStates) / writeShares.bestState,
    });
    this.#status = heldOutStatus(store);
    this.#setStatuses = setStatuses(store, this.#sets);
  }

  get status(): HeldOutStatus | undefined {
    return this.#status;
  }

  /** False once it has found no validation split, or too little memory. */
  get validates(): boolean {
    return !this.#isOff && this.#all.includes(undefined);
  }

  get setStatuses(): readonly SetStatus[] {
    return this.#setStatuses;
  }

  /**
   * Begins to measure round 0 where that is missing. Unless the size of the samples is known, it waits for a call that
   * says how long a round takes.
   */
  measureStart(roundMs?: number): void {
    if (roundMs !== undefined || this.#isSized) this.#start ??= this.#measureMissingStarts(roundMs ?? 0);
  }

  get #isSized(): boolean {
    const { stopping, studies, store } = this.#components;
    return stopping !== undefined || studies === true || measuredBytes(store) > 0;
  }

  /** What keeps it from measuring is dealt with when a round is due. */
  async #measureMissingStarts(roundMs: number): Promise<void> {
    for (const set of this.#all) {
      try {
        if (startSample(this.#components.store, set?.path) === undefined)
          await this.#measureInitial(set, await this.#sampleBytes({ set, roundMs }));
      } catch (error) {
        if (hasDied(error)) return;
      }
    }
  }

  /**
   * Measures a final block if it is time, and always the run's last one. The engine must stand at it until this
   * resolves. Returns why the held-out part was measured, if it was. A peer trains on where it cannot measure.
   */
  async settled(block: BlockId, round: number, isLast: boolean): Promise<Occasion | undefined> {
    const nowMs = performance.now();
    const roundMs = this.#settledMs === undefined ? undefined : nowMs - this.#settledMs;
    const isDue =
      this.#components.stopping?.isValidationDue ?? (roundMs !== undefined && nowMs >= this.#notBeforeMs);
    this.measureStart(isLast ? (roundMs ?? 0) : roundMs);
    await this.#start;
    // The quiz of round 0 is too long to be free.
    if (this.#components.studies && roundMs === undefined)
      this.#notBeforeMs = nowMs + (performance.now() - nowMs) / heldOutTimeShare;
    const what = { block, round, roundMs: roundMs ?? 0, isLast };
    const wasDue = await this.#measureWaiting(what, { isDue, isLast });
    const wasEarly = await this.#measureEarly(what);
    this.#settledMs = performance.now();
    if (wasDue) return 'due';
    return wasEarly ? 'early' : undefined;
  }

  /** Adds the round after which training has stopped to the curves that lack it. `OutcomeWatch` repeats a quiz. */
  async measureFinal(block: BlockId, round: number, isCurrent: () => boolean): Promise<void> {
    const { store, studies } = this.#components;
    if (this.#finalRound === round) return;
    for (const set of studies ? this.#sets : this.#all) {
      const newest = measuredCurve(store, set?.path).rounds.at(-1)?.round ?? round;
      if (newest < round && !this.#isOff && isCurrent())
        await this.#tryToMeasure({ block, round, set, roundMs: 0, isLast: true, isCurrent });
    }
    if (isCurrent()) this.#finalRound = round;
  }

  /** Adds this round to the curves that have few points. Returns whether that of the held-out part got it. */
  async #measureEarly(what: Omit<Measured, 'set'>): Promise<boolean> {
    this.#followed++;
    if (this.#isOff || !this.#isSized || !Number.isInteger(Math.log2(this.#followed))) return false;
    const { store, studies, stopping } = this.#components;
    if (studies || (stopping && what.round > this.#followed + earlyPointsMissedMax)) return false;
    const before = this.#status;
    for (const set of this.#all) {
      const { rounds } = measuredCurve(store, set?.path);
      if (rounds.length < earlyPointsMax && rounds.at(-1)?.round !== what.round)
        await this.#measure({ ...what, set }, await this.#sampleBytes({ ...what, set })).catch(
          () => undefined,
        );
    }
    return this.#status !== before;
  }

  /** Returns whether the held-out part was measured. */
  async #measureWaiting(
    what: Omit<Measured, 'set'>,
    { isDue, isLast }: { readonly isDue: boolean; readonly isLast: boolean },
  ): Promise<boolean> {
    if (isLast || (isDue && this.#waiting.length === 0)) {
      this.#waiting = [...this.#all];
      this.#spentMs = 0;
    }
    if (this.#isOff || this.#waiting.length === 0) return false;
    let isMeasured = false;
    do {
      const set = this.#waiting.shift();
      const isDone = await this.#tryToMeasure({ ...what, set });
      isMeasured ||= isDone && set === undefined;
    } while (isLast && this.#waiting.length > 0 && !this.#isOff);
    const share = this.#spentInAllMs < heldOutFirstMs ? heldOutFirstShare : heldOutTimeShare;
    this.#notBeforeMs = performance.now() + this.#spentMs / share;
    return isMeasured;
  }

  /** Returns whether it could. */
  async #tryToMeasure(what: Measured): Promise<boolean> {
    const { set } = what;
    let beganMs = performance.now();
    try {
      const bytesMax = await this.#sampleBytes(what);
      beganMs = performance.now();
      await this.#measure(what, bytesMax);
      if (set) this.#unreadable.delete(set);
      return true;
    } catch (error) {
      if (!set && codeOf(error) === 'too-little-text') {
        // There is no validation split.
        this.#all = this.#sets;
        return false;
      }
      if (!set && heldFileOf(error)) return false;
      // A set may come back. What keeps the peer from measuring its own data stays.
      if (!set || hasDied(error)) this.#isOff = true;
      else if (!this.#unreadable.has(set)) {
        this.#unreadable.add(set);
        const { name, path } = set;
        this.#components.onEvent({
          kind: 'set-unreadable',
          set: name,
          path,
          reason: (error as Error).message,
        });
      }
      return false;
    } finally {
      const tookMs = performance.now() - beganMs;
      this.#spentMs += tookMs;
      this.#spentInAllMs += tookMs;
    }
  }

  #evaluate(set: EvaluationSet | undefined, bytesMax: number, parameters?: 'initial'): Promise<MeasuredLoss> {
    const { engine, config } = this.#components;
    return measureLoss(engine, { config, set: set?.path, bytesMax }, parameters);
  }

  /** How much is measured each time: chosen once for a folder, by how long it takes. */
  async #sampleBytes({ set, roundMs }: Pick<Measured, 'set' | 'roundMs'>): Promise<number> {
    const { store, stopping, studies, samples } = this.#components;
    if ((stopping || studies) && measuredBytes(store) === 0) {
      const rows = stopping?.validationRows;
      putJson(store, sizeSetting, rows ? rows * (await this.#evaluate(set, 1)).bytes : validationBytesMax);
    }
    const known = getJson<number>(store, sizeSetting) ?? 0;
    if (known > 0) return known;
    // An engine that this takes too much memory from dies. It is not tried for ever.
    if (known <= -heldOutTrialsMax) throw new Error('the engine died during every attempt to evaluate');
    putJson(store, sizeSetting, known - 1);
    try {
      const timeMs = Math.max(heldOutMinMs, heldOutRoundShare * roundMs);
      const size = await validationBytes(samples, timeMs, async (bytesMax) => {
        const beforeMs = performance.now();
        const { bytes, waitedMs = 0 } = await this.#evaluate(set, bytesMax);
        return { bytes, tookMs: performance.now() - beforeMs - waitedMs };
      });
      putJson(store, sizeSetting, size);
      return size;
    } catch (error) {
      if (!hasDied(error)) putJson(store, sizeSetting, known);
      throw error;
    }
  }

  async #measureInitial(set: EvaluationSet | undefined, bytesMax: number): Promise<void> {
    const measured = await this.#evaluate(set, bytesMax, 'initial');
    if (Number.isFinite(measured.loss)) this.#put(0, set, measured);
  }

  #put(round: number, set: EvaluationSet | undefined, { loss, sample, report, bytes }: MeasuredLoss): void {
    const { store } = this.#components;
    if (report) putReport(store, set?.path, { round, ...report });
    if (!set) putOutcome(store, 'recall', round, report?.recall);
    if (!set) putJson(store, validatedBytesSetting, bytes);
    putMeasured(store, { round, loss, sample, set: set?.path });
  }

  async #measure({ block, round, set, isLast, isCurrent }: Measured, bytesMax: number): Promise<void> {
    const { engine, store, stopping, config } = this.#components;
    const measured = await this.#evaluate(set, bytesMax);
    const { loss, sample } = measured;
    if (!Number.isFinite(loss)) return;
    // Other data begin another curve, which needs its own round 0.
    if ((startSample(store, set?.path) ?? sample) !== sample)
      await this.#measureInitial(set, bytesMax).catch(() => undefined);
    if (isCurrent?.() === false) return;
    const best = set ? undefined : store.bestState();
    // With early stopping the best state is the run's result. A private peer's pause to write it would reveal its loss.
    const mayWrite = stopping ? !config.privacy : isLast || config.patience || this.#bestWrites.allowsWrite;
    if (!set && mayWrite && (best?.sample !== sample || loss < best.loss)) {
      const { path, tensors, size } = await engine.snapshot();
      this.#bestWrites.charge(size, 0);
      await store.keepBestState({ round, block, tensors, loss, sample, path });
    }
    this.#put(round, set, measured);
    if (set) this.#setStatuses = setStatuses(store, this.#sets);
    else this.#status = heldOutStatus(store);
  }
}

const codeOf = (error: unknown): string => (error as { readonly code?: string }).code ?? '';

const hasDied = (error: unknown): boolean => ['engine-died', 'closed'].includes(codeOf(error));
