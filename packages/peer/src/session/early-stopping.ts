/**
 * Whether this peer still gains from training (R141): its validation loss must fall by a share of the first one within an
 * epoch of its own steps. A peer with too little data for a validation split goes by its training loss. Once the training
 * loss of an epoch is below that share, the data have nothing left to teach, and nobody waits for another epoch.
 *
 * With study material the training loss decides nothing: a peer is done once the shared model answers its quiz, once
 * the loss on the quiz has stopped falling, or after a bounded effort. A peer that must not memorize is done after a few epochs.
 */
import type { RunConfig } from '@murmuration/base';
import { taskTraitsOf } from '@murmuration/base';
import type { EngineState } from '@murmuration/engine';
import { type Recipe, recipeOf } from '@murmuration/recipe';
import type { Store } from '@murmuration/store';
import { exposureOf } from '@murmuration/training';
import {
  fittedShare,
  forgottenRecall,
  offline,
  quizzesPerPatience,
  recentLossesMax,
  speechWaitEpochs,
  validationBatches,
  validationStepsMin,
  validationsPerEpoch,
  watchedSteps,
} from '../defaults.ts';
import { getJson, putJson } from '../json-settings.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';

const setting = 'early-stopping';

/** What outlives a process. Steps are those of this peer's deltas since it got these data. */
interface Progress {
  readonly data: string;
  readonly steps: number;
  /** The first loss; the one that counted as an improvement last, and when; when the newest was measured. */
  readonly losses?: {
    readonly first: number;
    readonly best: number;
    readonly bestSteps: number;
    readonly newestSteps: number;
    readonly newest?: number;
    readonly isRising?: boolean;
    readonly recall?: number | undefined;
  };
  /** Training losses of the last epoch's deltas, or of so many of them as are kept. */
  readonly recent?: readonly number[];
  /** `improving` of the newest contribution. */
  readonly announced: boolean;
  /** It stays true for at least so many more steps. */
  readonly stepsLeftMin?: number;
}

export interface EarlyStoppingInit {
  /** Changes when the training data do: then everything begins anew. */
  readonly data: string;
  /** Inner steps of one pass over them. */
  readonly epochSteps: number;
  /** A delta with more steps was trained without a quorum. */
  readonly deltaStepsMax?: number | undefined;
  /** Rows per step; absent for text. */
  readonly stepRows?: number | undefined;
  readonly rule: Recipe['stopping'];
  /** Whether the data are study material. */
  readonly studies?: boolean;
  /** Of a peer that must not memorize: what so many steps up to a round are worth, in epochs at the peak learning rate. */
  readonly exposureOf?: ((steps: number, round: number) => number) | undefined;
  /** Rounds of the learning rate's schedule that must pass, whatever the loss does. */
  readonly roundsMin?: number | undefined;
}

interface Patience {
  /** The validation loss must improve within so many steps. */
  readonly steps: number;
  /** Between two validations. */
  readonly validationStepsMax: number;
}

const epochOf = ({ epochSteps }: EarlyStoppingInit): number =>
  Math.max(validationStepsMin, Math.round(epochSteps));

function patienceOf(init: EarlyStoppingInit): Patience {
  const { patienceEpochs, patienceStepsMin, patienceStepsMax, validationStepsMax } = init.rule;
  const usual = init.studies
    ? quizzesPerPatience * Math.round((patienceEpochs * init.epochSteps) / quizzesPerPatience)
    : patienceEpochs * epochOf(init);
  const steps = Math.min(patienceStepsMax || Infinity, Math.max(patienceStepsMin, usual, 1));
  const quizSteps = steps / quizzesPerPatience;
  const most = validationStepsMax || quizSteps;
  return { steps, validationStepsMax: init.studies ? Math.min(most, quizSteps) : most };
}

/** How many more deltas it takes until the last `kept` losses sum to less than `sumMax`, if all of those have no loss. */
function deltasUntilBelow(recent: readonly number[], kept: number, sumMax: number): number {
  let sum = 0;
  const staying = recent.toReversed().findIndex((loss) => {
    sum += loss;
    return sum >= sumMax;
  });
  return staying < 0 ? 0 : kept - staying;
}

/**
 * Returns the minimum number of inner steps before the peer counts as converged; 0 once it has, `undefined` if
 * unknown.
 */
export const stepsLeftMin = (store: Pick<Store, 'getSetting'>): number | undefined =>
  getJson<Progress>(store, setting)?.stepsLeftMin;

export class EarlyStopping {
  readonly #init: EarlyStoppingInit;
  readonly #patience: Patience;
  readonly #store: Pick<Store, 'getSetting' | 'putSetting'>;
  #progress: Progress;
  /** The recall with which an earlier process finished. */
  #leftWith: number | undefined;

  constructor(init: EarlyStoppingInit, store: Pick<Store, 'getSetting' | 'putSetting'>) {
    const saved = getJson<Progress>(store, setting);
    this.#init = init;
    this.#patience = patienceOf(init);
    this.#store = store;
    this.#progress = saved?.data === init.data ? saved : { data: init.data, steps: 0, announced: true };
    if (!this.#progress.announced) this.#leftWith = this.#progress.losses?.recall;
  }

  /** Whether the others may think that it still improves: then it trains also where the run has converged. */
  get isUnfinished(): boolean {
    return this.#progress.announced;
  }

  /** How many more steps are likely to help, for a peer that cannot validate the shared model meanwhile. */
  get stepsExpected(): number {
    const { steps, announced } = this.#progress;
    const planned = Math.max(this.#init.rule.stepsMin, this.#epochsMax * this.#init.epochSteps);
    return announced ? Math.min(planned - steps, offline.patiencesMax * this.#patience.steps) : 0;
  }

  /** How many rows a validation takes at most; absent for text. */
  get validationRows(): number | undefined {
    const { stepRows } = this.#init;
    return stepRows && stepRows * validationBatches;
  }

  get studies(): boolean {
    return this.#init.studies === true;
  }

  get isValidationDue(): boolean {
    const { steps, losses } = this.#progress;
    if (this.studies) return steps - (losses?.newestSteps ?? 0) >= this.#patience.validationStepsMax;
    const every = Math.min(
      this.#patience.validationStepsMax,
      Math.round(this.#init.epochSteps / validationsPerEpoch),
    );
    const { stepsMin } = this.#init.rule;
    const isExtended = Math.max(steps, this.#epochsMax * this.#init.epochSteps) < stepsMin;
    if (losses && this.#init.exposureOf && isExtended) return steps - losses.newestSteps >= watchedSteps;
    // A small peer would otherwise spend a long run on validation.
    const least = this.#init.exposureOf ? stepsMin / 2 : validationStepsMin;
    return losses ? steps - losses.newestSteps >= Math.max(least, every) : steps > 0;
  }

  noteLoss(loss: number, recall?: number): void {
    const { steps, losses = { first: loss, best: loss, bestSteps: steps } } = this.#progress;
    const scale = this.studies || this.#init.exposureOf ? losses.best : losses.first;
    const isBetter = loss < losses.best - this.#init.rule.improvement * scale;
    const isRising = loss > (this.#progress.losses?.newest ?? loss);
    this.#save({
      losses: {
        ...losses,
        ...(isBetter && { best: loss, bestSteps: steps }),
        newestSteps: steps,
        newest: loss,
        isRising,
        recall,
      },
    });
  }

  /**
   * Begins anew if the converged model forgot the study material while this peer was away. That happens once per start,
   * or peers whose facts contradict each other would never stop. Returns whether it does.
   */
  noteFinalRecall(recall: number): boolean {
    if (recall > (this.#leftWith ?? 0) - forgottenRecall) return false;
    this.#leftWith = undefined;
    this.#progress = { data: this.#init.data, steps: 0, announced: true };
    this.#save({});
    return true;
  }

  /** Asks for one more delta. */
  reopen(): void {
    this.#save({ announced: true });
  }

  /** Counts a delta, and returns `improving` for its contribution. `round` is that of the schedule. */
  announce(delta: { readonly steps: number; readonly loss: number }, validates: boolean, round = 0): boolean {
    if (delta.steps > (this.#init.deltaStepsMax ?? Infinity)) return this.#announceOffline(delta.steps);
    const epoch = epochOf(this.#init);
    const { steps: patience } = this.#patience;
    const kept = Math.min(recentLossesMax, Math.ceil(epoch / delta.steps));
    const recent = [...(this.#progress.recent ?? []), delta.loss].slice(-kept);
    this.#progress = { ...this.#progress, steps: this.#progress.steps + delta.steps, recent };
    if (!validates) this.noteLoss(delta.loss);
    const { steps, losses } = this.#progress;
    const mean = recent.reduce((sum, loss) => sum + loss, 0) / recent.length;
    const isFitted =
      this.studies && validates
        ? this.#hasStudied
        : (this.#hasGeneralized(round, validates) ??
          (losses && steps >= epoch && mean < fittedShare * losses.first));
    const scheduled = delta.steps * ((this.#init.roundsMin ?? 0) - round);
    const announced =
      scheduled > 0 || !losses || (!isFitted && losses.newestSteps - losses.bestSteps < patience);
    const untilImpatient = (losses?.bestSteps ?? steps) + patience - steps;
    const sumMax = fittedShare * (losses?.first ?? Number.POSITIVE_INFINITY) * kept;
    const untilFitted = this.#init.exposureOf
      ? this.#epochsMax * epoch - steps
      : Math.max(epoch - steps, delta.steps * deltasUntilBelow(recent, kept, sumMax));
    const left = announced ? Math.max(delta.steps, scheduled, Math.min(untilImpatient, untilFitted)) : 0;
    this.#save({ announced, stepsLeftMin: left });
    return announced;
  }

  /** No loss of these steps was that of the shared model, and merging them needs joint rounds. So the patience begins anew. */
  #announceOffline(added: number): true {
    const { steps: before, losses } = this.#progress;
    const steps = before + added;
    this.#save({
      steps,
      recent: [],
      announced: true,
      ...(losses && { losses: { ...losses, bestSteps: steps } }),
    });
    return true;
  }

  #hasGeneralized(round: number, validates: boolean): boolean | undefined {
    const { exposureOf, epochSteps } = this.#init;
    const { stepsMin, exposureMin } = this.#init.rule;
    const { steps, losses } = this.#progress;
    return (
      exposureOf &&
      steps >= Math.max(validates && losses?.isRising ? 0 : stepsMin, this.#epochsMax * epochSteps) &&
      exposureOf(steps, round) >= exposureMin
    );
  }

  get #epochsMax(): number {
    return this.#init.rule[this.studies ? 'studyEpochsMax' : 'epochsMax'] || Infinity;
  }

  get #hasStudied(): boolean {
    const { steps, losses } = this.#progress;
    const { recall, stepsMin } = this.#init.rule;
    return (
      (losses?.recall ?? 0) >= (recall || Infinity) ||
      steps > Math.max(stepsMin, this.#epochsMax * this.#init.epochSteps)
    );
  }

  #save(change: Partial<Progress>): void {
    this.#progress = { ...this.#progress, ...change };
    putJson(this.#store, setting, this.#progress);
  }
}

/** Whisper's validation loss can rise for several epochs while the learning rate is high, and falls once that has decayed. */
function roundsMinOf(
  { inner: { schedule }, data, round }: RunConfig,
  epochSteps: number,
): number | undefined {
  const floorRound = 'floorRound' in schedule ? schedule.floorRound : undefined;
  if (data.kind !== 'speech') return 'restarts' in schedule ? floorRound : undefined;
  return floorRound && Math.min(floorRound, Math.ceil((speechWaitEpochs * epochSteps) / round.steps));
}

/** Of a peer that trains in a run with early stopping. */
export function earlyStoppingOf(
  {
    run,
    config,
    dataRevision,
  }: { readonly run: RunConfig; readonly config: PeerConfig; readonly dataRevision: string | undefined },
  { documents, samples }: Pick<EngineState, 'documents' | 'samples'>,
  store: Pick<Store, 'getSetting' | 'putSetting'>,
): EarlyStopping | undefined {
  if (!run.trusted?.earlyStopping || !trainsWith(config)) return undefined;
  const count = documents?.training?.samples ?? samples?.count ?? 1;
  const study = documents?.training?.study;
  const studies = study !== undefined;
  // Rows can be replaced, and a fact corrected, without changing any count.
  const content = (studies ? undefined : documents?.tokens) ?? dataRevision;
  const data = JSON.stringify([config.data, count, documents?.bytes, content]);
  const stepSamples = run.batch * run.inner.accumulate;
  const epochSteps = count / stepSamples;
  return new EarlyStopping(
    {
      data,
      epochSteps,
      deltaStepsMax: taskTraitsOf(run.data).trainsAlone ? offline.jointRounds * run.round.steps : undefined,
      exposureOf:
        documents?.training?.masked && ((steps, round) => exposureOf({ run, epochSteps }, steps, round)),
      stepRows: { text: undefined, rows: samples && stepSamples }[taskTraitsOf(run.data).patience],
      studies,
      roundsMin: roundsMinOf(run, epochSteps),
      rule: recipeOf(run, config, { study, hasLossMask: documents?.training?.masked !== undefined }).stopping,
    },
    store,
  );
}
