/**
 * The samples of private steps. Each step has a lot of its own: every unit of the data is in it with the same probability,
 * whatever other steps had, and with one sample. So a lot has more units or fewer. It is padded to a fixed number of
 * micro-batches, since a step's duration would show its size.
 */
import { EngineError } from '@murmuration/base';
import type { Inputs, SampleSource, UnitData } from '@murmuration/datasets';
import { sequencesIn, tokensIn } from '../graph/passes.ts';
import { type PrivateRandomness, secretRandomness } from './secret-random.ts';

export interface Lots extends SampleSource {
  /** Of each place of a micro-batch: 1, or its class's factor, where a unit is; 0 where what is there does not count. */
  readonly weights: Float32Array;
  /** Of each place: what its dropout masks follow from, so that they do not depend on the units before it. */
  readonly maskSeeds: readonly string[];
  /** The units in the places of the newest micro-batch. */
  readonly drawn?: readonly number[];
  /** Whether the lot under way has been given as a whole. */
  readonly isStepWhole: boolean;
  /** How much of it has been given. */
  readonly stepShare: number;
  /** Of the newest micro-batch, without padding; 0 unless the samples are text. They must not leave the peer. */
  readonly tokens: number;
  /** The next micro-batch begins a new lot: which units the rest of one has depends on those before them. */
  discard(): void;
}

export interface LotsInit {
  readonly rate: number;
  readonly batch: number;
  /** Units that a lot has on average. Without it lots are not padded. */
  readonly lotSize?: number;
  /** The target of padding, where the samples are text. */
  readonly ignored?: number | undefined;
  readonly leftOut?: BigUint64Array;
  /** At most 1, by the class in the input `targets`. */
  readonly classFactors?: readonly number[] | undefined;
  readonly randomness?: PrivateRandomness | undefined;
}

/** Standard deviations above its mean up to which a lot is padded: a few in a thousand are larger. */
export const paddedDeviations = 3;

/** Places that a lot is padded to. */
export const paddedSize = (lotSize: number, rate: number): number =>
  lotSize + paddedDeviations * Math.sqrt(lotSize * (1 - rate));

export function createLots(units: UnitData, init: LotsInit): Lots {
  const { rate, batch, lotSize = 0, leftOut = new BigUint64Array(), randomness = secretRandomness } = init;
  const others = new Set(leftOut);
  const placesMin = paddedSize(lotSize, rate);
  const weights = new Float32Array(batch);
  const maskSeeds = Array.from({ length: batch }, () => '');
  let lot: readonly number[] = [];
  let given = 0;
  let places = 0;
  let tokens = 0;
  let now: readonly number[] = [];
  return {
    weights,
    maskSeeds,
    // Nothing goes on where it was: the next lot depends on no other one.
    position: 0,
    get drawn() {
      return now;
    },
    get isStepWhole() {
      return given >= places;
    },
    get stepShare() {
      return given / places;
    },
    get tokens() {
      return tokens;
    },
    discard() {
      given = places;
    },
    async fill(inputs: Inputs) {
      if (given >= places) {
        lot = randomness.drawLot(units, rate).filter((unit) => !others.has(units.marks[unit] as bigint));
        given = 0;
        places = Math.max(lot.length, placesMin);
      }
      now = lot.slice(given, given + batch);
      given += batch;
      weights.fill(0).fill(1, 0, now.length);
      for (const [place, unit] of now.entries()) {
        const random = randomness.uniformOf(units.marks[unit] as bigint);
        maskSeeds[place] = `${random()} ${random()}`;
        try {
          await units.fill(unit, inputs, place, random);
          weights[place] = init.classFactors?.[Number(inputs.targets?.data[place])] ?? 1;
        } catch (error) {
          if (!(error instanceof EngineError) || error.code !== 'bad-samples') throw error;
          weights[place] = 0;
        }
      }
      if (init.ignored !== undefined)
        tokens = tokensIn(sequencesIn(inputs, init.ignored).slice(0, now.length));
    },
  };
}
