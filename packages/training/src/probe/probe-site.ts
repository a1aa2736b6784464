/**
 * A site's side of a probe. What it owes follows from θ and its saved draws alone, so a crash, a restore or a roll-back needs no
 * care: it sends a message again until θ shows it. `prepare` does the long work, and `message` only reads its results.
 */
import type { PeerId, ProbeSettings, RunConfig } from '@murmuration/base';
import {
  classSumsIn,
  copyVector,
  curveLength,
  discriminantsOf,
  type Head,
  isSameTag,
  type ProbeMessage,
  type ProbeState,
  pooledTemperature,
  probeSitesMax,
  probeStages,
  probeValuesOf,
  readState,
  recordCount,
  siteOf,
  tagOf,
  tuningRules,
} from '@murmuration/delta';
import { plainSumsNoise, privateCurvesMax, probeTuning } from '../defaults.ts';
import type { Protection } from '../private/protection.ts';
import { secretRandomness } from '../private/secret-random.ts';
import { type Draw, Draws } from './draws.ts';
import { faintClassCount } from './faint-classes.ts';
import { type Noise, noisySums } from './noisy-sums.ts';
import type { RecordReader, Work } from './records.ts';
import { noisyCurve, scoreOfHead, scoreOfModel } from './validation.ts';

export interface ProbeOrder {
  /** The owner wants this site's sums out of the model. */
  readonly withdraws: boolean;
  /** The peers that nobody waits for: this one, and those that are connected or excluded. Absent: all. */
  readonly present?: readonly PeerId[];
}

/** Where a run with a probe stands, and this site in it. */
export interface ProbeStatus {
  /** The sites whose class sums the model has. */
  readonly sites: number;
  /** `waiting`: fine-tuning needs all of those sites online, and none with differential privacy. */
  readonly stage: (typeof probeStages)[number];
  /** Whether the model is fine-tuned. Otherwise it is the frozen encoder with the head of the sums. */
  readonly isTuned: boolean;
  /** Whether a site has declined fine-tuning, because it has differential privacy. */
  readonly isPrivate: boolean;
  readonly hasOwnSums: boolean;
  /** Of a model that is not fine-tuned: how many classes have too few records to stand out from the noise. */
  readonly faintClasses?: number;
  /** The kind of this site's next message, if it owes one. */
  readonly duty?: ProbeMessage['kind'];
  /** Why the model cannot get the sums of this site's present data, or lose them. */
  readonly obstacle?: 'budget-spent' | 'sums-lost' | 'too-many-sites' | 'fine-tuned' | 'site-absent';
}

interface ProbeSiteInit {
  readonly run: RunConfig;
  readonly probe: ProbeSettings;
  readonly self: PeerId;
  readonly directory: string;
  readonly dataRevision?: string | undefined;
  readonly head: Head;
  readonly records: RecordReader;
  readonly protection: Protection | undefined;
  digest(): Promise<string>;
}

interface Situation extends Pick<ProbeStatus, 'duty' | 'obstacle'> {
  readonly state: ProbeState;
  /** The draw that θ has, and the one of the present data. */
  readonly counted: Draw | undefined;
  readonly wanted: Draw | undefined;
}

const flatCurve: readonly number[] = Array(curveLength).fill(0);

const nameOf = (tag: Float32Array): string => tag.join('-');

export class ProbeSite {
  readonly #init: ProbeSiteInit;
  readonly #draws: Draws;
  readonly #noise: Noise;
  #digest: string | undefined;
  #validation: { readonly version: number; readonly check: number; readonly gain: number } | undefined;

  constructor(init: ProbeSiteInit) {
    const { protection } = init;
    this.#init = init;
    this.#draws = new Draws(init.directory);
    const { addNoise } = protection?.randomness ?? secretRandomness;
    this.#noise = { multiplier: Math.max(plainSumsNoise, protection?.budget.noise ?? 0), addNoise };
  }

  get state(): ProbeState {
    return readState(probeValuesOf(this.#init.head, this.#init.probe));
  }

  async status(order: ProbeOrder): Promise<ProbeStatus> {
    this.#digest ??= await this.#init.digest();
    const { probe, self, protection } = this.#init;
    const { state, duty, obstacle } = this.#situation(order);
    const hasOwnSums = siteOf(state, self) !== undefined;
    const faintClasses = state.isTuned ? 0 : faintClassCount(classSumsIn(state.totals, probe), probe);
    return {
      sites: state.sites.length,
      stage: probeStages[state.stage] ?? 'waiting',
      isTuned: state.isTuned === 1,
      isPrivate:
        (hasOwnSums && protection !== undefined) ||
        state.sites.some(({ reported, tunes }) => reported > 0 && !tunes),
      hasOwnSums,
      ...(faintClasses > 0 && { faintClasses }),
      ...(duty && { duty }),
      ...(obstacle && { obstacle }),
    };
  }

  /** Returns what is owed once everything for its message is at hand. */
  async *prepare(order: ProbeOrder): Work<Situation['duty']> {
    const { records, probe } = this.#init;
    this.#digest ??= await this.#init.digest();
    const { state, duty, wanted } = this.#situation(order);
    if (duty === 'sums' && !order.withdraws && !wanted) {
      const sums = yield* noisySums(yield* records.frozen('training'), probe, this.#noise);
      this.#draws.put({
        data: this.#digest,
        revision: this.#init.dataRevision ?? '',
        noise: this.#noise.multiplier,
        sums,
        tag: tagOf(sums),
        curves: [],
      });
    }
    if (duty === 'report') {
      // The others do not wait for a site that is slow to begin.
      if (records.areReused && probeStages[state.stage] === 'waiting') yield* records.frozen('training');
      yield* this.#calibrate(order);
    }
    if (duty === 'step') yield* this.#validate(state);
    return duty;
  }

  /** Pays for sums. Without a duty it repeats the report. `undefined` if θ has changed since `prepare`. Throws `budget-spent`. */
  message(order: ProbeOrder): ProbeMessage | undefined {
    const { protection } = this.#init;
    if (this.#digest === undefined) return undefined;
    const { state, duty, counted, wanted } = this.#situation(order);
    const { version } = state;
    if (duty === 'step') {
      const { check = 0, gain = 0 } = this.#validation?.version === version ? this.#validation : {};
      return { kind: 'step', version, check, gain };
    }
    if (duty === 'sums') {
      if (!wanted && !order.withdraws) return undefined;
      if (wanted) protection?.payOnce(nameOf(wanted.tag), 1);
      return { kind: 'sums', removed: counted?.sums, added: wanted?.sums };
    }
    if (duty && counted && this.#lacksCurve(state, counted)) return undefined;
    const { curves = [] } = counted ?? {};
    const head = this.#headName(state);
    const curve = Float32Array.from(
      (curves.find((each) => each.head === head) ?? curves.at(-1))?.values ?? flatCurve,
    );
    return { kind: 'report', version, tunes: !protection, curve };
  }

  /** Of the run's learning rate: it falls in a line over the longest fine-tuning. */
  rateShare(state: ProbeState): number {
    return Math.max(
      probeTuning.rateFloor,
      1 - state.steps / (tuningRules.checksMax * this.#checkSteps(state)),
    );
  }

  #checkSteps(state: ProbeState): number {
    const { run, probe, records } = this.#init;
    const roundRows = state.sites.length * run.batch * run.inner.accumulate * run.round.steps;
    const epochSteps = recordCount(classSumsIn(state.totals, probe), probe) / roundRows;
    const { epochs, stepsMin } = records.areReused ? probeTuning.layerChecks : probeTuning.encoderChecks;
    return Math.max(stepsMin, Math.ceil(epochs * epochSteps));
  }

  /**
   * Others must not learn whether a private site's records have changed, only that a file was written. So while its budget lasts
   * that decides, and afterwards its last sums stay.
   */
  get #wanted(): Draw | undefined {
    const { protection, dataRevision = '' } = this.#init;
    const own = this.#draws.all.filter(({ noise }) => noise === this.#noise.multiplier);
    if (protection?.budget.stepsLeft === 0) return own.at(-1);
    return own.findLast(
      ({ data, revision }) => data === this.#digest && (!protection || revision === dataRevision),
    );
  }

  #situation({ withdraws, present }: ProbeOrder): Situation {
    const { self, protection } = this.#init;
    const { state } = this;
    const site = siteOf(state, self);
    const draws = this.#draws.all;
    const counted = site && draws.find(({ tag }) => isSameTag(tag, site.tag));
    const wanted = withdraws ? undefined : this.#wanted;
    const known = { state, counted, wanted };
    const isSettled = withdraws ? !site : wanted !== undefined && wanted === counted;
    const lacksSite = present && present.filter((peer) => siteOf(state, peer)).length < state.sites.length;
    const obstacles = {
      'sums-lost': !isSettled && site && !counted,
      'too-many-sites': !isSettled && !site && state.sites.length >= probeSitesMax,
      // New sums discard the fine-tuning, and with a private site it would never begin again.
      'fine-tuned':
        protection && !isSettled && !withdraws && state.isTuned && probeStages[state.stage] === 'done',
      // Nor can it begin again without all sites.
      'site-absent': !isSettled && !withdraws && state.isTuned && lacksSite,
      'budget-spent': !withdraws && wanted?.data !== this.#digest && protection?.budget.stepsLeft === 0,
    };
    const obstacle = (Object.keys(obstacles) as (keyof typeof obstacles)[]).find((key) => obstacles[key]);
    const maySend = !obstacle || (obstacle === 'budget-spent' && wanted !== undefined);
    if (!isSettled && maySend) return { ...known, duty: 'sums' };
    const stage = probeStages[state.stage];
    const isAwaited = !protection && stage === 'waiting' && !site?.isReady;
    const owesReport = site?.reported !== state.version || isAwaited;
    const duty = !protection && stage === 'tuning' ? 'step' : owesReport ? 'report' : undefined;
    return { ...known, ...(obstacle && { obstacle }), ...(site && duty && { duty }) };
  }

  #headName({ totals }: ProbeState): string {
    return nameOf(tagOf(classSumsIn(totals, this.#init.probe).counts));
  }

  #headOf({ totals }: ProbeState): ReturnType<typeof discriminantsOf> {
    return discriminantsOf(classSumsIn(totals, this.#init.probe), this.#init.probe);
  }

  /** With differential privacy, the sums' charge covers a few curves. */
  #lacksCurve(state: ProbeState, { curves, noise }: Draw): boolean {
    const isPaid = noise === this.#noise.multiplier && curves.length < privateCurvesMax;
    const name = this.#headName(state);
    return (!this.#init.protection || isPaid) && curves.every(({ head }) => head !== name);
  }

  /** The validation split has other units than the sums, so its curves share a budget of the same size. */
  async *#calibrate(order: ProbeOrder): Work<void> {
    const { records, probe, protection } = this.#init;
    const heldOut = yield* records.frozen('held-out');
    const { state, counted } = this.#situation(order);
    if (!counted || !this.#lacksCurve(state, counted)) return;
    const { curves, tag } = counted;
    const head = this.#headName(state);
    const multiplier = this.#noise.multiplier * Math.sqrt(protection ? privateCurvesMax : 1);
    // A restored peer may have drawn this one after its backup.
    const isNew = protection?.payOnce(`${nameOf(tag)}-${curves.length}`, 0) ?? true;
    const values = isNew
      ? [...noisyCurve(heldOut, this.#headOf(state), probe, { ...this.#noise, multiplier })]
      : (curves.at(-1)?.values ?? flatCurve);
    this.#draws.put({ ...counted, curves: [...curves, { head, values }] });
  }

  async *#validate(state: ProbeState): Work<void> {
    const { head, records, probe } = this.#init;
    const { version } = state;
    const check = Math.floor(state.steps / this.#checkSteps(state));
    if (check === 0 || (this.#validation?.version === version && this.#validation.check === check)) return;
    const parameters = new Float32Array(head.parameters.length);
    copyVector(head.runner, head.parameters, parameters);
    const frozen = yield* records.frozen('held-out');
    const tuned = records.areReused ? frozen : yield* records.read('held-out', parameters);
    const before = scoreOfHead(frozen, this.#headOf(state), probe, pooledTemperature(state));
    const gain = before - scoreOfModel(tuned, parameters, probe);
    // A model that has diverged scores nothing.
    this.#validation = {
      version,
      check,
      gain: tuned.length === frozen.length && Number.isFinite(gain) ? gain : -before,
    };
  }
}
