/** The common model and this peer's model alone, on the same samples. */
import {
  evaluationSets,
  isRolledBack,
  type MeasuredCurve,
  type MeasuredRound,
  measuredCurve,
  savedConfig,
  storedChain,
} from '@murmuration/peer';
import type { Store } from '@murmuration/store';
import { type AloneLine, aloneRounds, aloneStamp, readAlone } from './alone-file.ts';

/** The losses of the shared model and the local-only baseline after the same amount of training by this peer. */
export interface Comparison {
  readonly round: number;
  readonly common: number;
  readonly alone: number;
}

/** The loss curves of the shared model and the local-only baseline on one dataset. */
export interface SetCurves {
  /** The evaluation set's name; absent for this peer's validation split. */
  readonly set?: string;
  /** Round 0 is the model that the run began with. */
  readonly common: readonly MeasuredRound[];
  /** The losses of the `murmur alone` baseline, at the rounds of this peer's contributions. */
  readonly alone: readonly MeasuredRound[];
  /** The newest one; absent without `alone`. */
  readonly comparison?: Comparison;
}

/** A longer curve in memory is read again, since the store has thinned it. */
export const heldPointsMax = 16_384;

/** A chart shows no more. */
const pointsMax = 500;

/** So many points at most, spread evenly, with the last one. */
export function thinned<Point>(points: readonly Point[], max: number = pointsMax): readonly Point[] {
  if (points.length <= max) return points;
  const step = (points.length - 1) / (max - 1);
  return Array.from({ length: max }, (_, index) => points[Math.round(index * step)] as Point);
}

/**
 * The model alone is measured after a contribution where the common one was before the peer's next: with the first
 * measurement from there on it is compared.
 */
export function comparisonOf(
  common: readonly MeasuredRound[],
  alone: readonly MeasuredRound[],
): Comparison | undefined {
  const newest = alone.at(-1);
  const beside = newest && common.find(({ round }) => round >= newest.round);
  return beside && { round: beside.round, common: beside.loss, alone: newest.loss };
}

/** The baseline cannot unlearn a round, so all from the first one that was rolled back is void. */
export function untilRollBack(lines: readonly AloneLine[], store: Store): readonly AloneLine[] {
  const chain = storedChain(store);
  const undone = lines.findIndex(({ round }) => isRolledBack(chain, round));
  return undone < 0 ? lines : lines.slice(0, undone);
}

/** Follows the curves of a folder; what has not changed is not read again. */
export class SetCurvesReader {
  readonly #store: Store;
  readonly #common = new Map<string | undefined, MeasuredCurve>();
  #alone: readonly AloneLine[] = [];
  #stamp = '';
  #paths = '';
  #runId: string | undefined;
  #curves: readonly SetCurves[] = [];

  constructor(store: Store) {
    this.#store = store;
  }

  /** The same list as before where nothing has changed. */
  read(): readonly SetCurves[] {
    const { runId } = this.#store;
    if (runId !== this.#runId) {
      this.#common.clear();
      [this.#runId, this.#stamp] = [runId, ''];
    }
    const sets = evaluationSets(savedConfig(this.#store).evaluate ?? []);
    const stamp = aloneStamp(this.#store.directory);
    const paths = sets.map(({ path }) => path).join('\n');
    const hasNews = [undefined, ...sets.map(({ path }) => path)].map((path) => this.#follow(path));
    if (stamp === this.#stamp && paths === this.#paths && !hasNews.includes(true)) return this.#curves;
    if (stamp !== this.#stamp) this.#alone = untilRollBack(readAlone(this.#store.directory), this.#store);
    this.#stamp = stamp;
    this.#paths = paths;
    this.#curves = [{ name: undefined, path: undefined }, ...sets].flatMap(({ name, path }) => {
      const { rounds: common, sample } = this.#common.get(path) as MeasuredCurve;
      const alone = aloneRounds(this.#alone, path, sample);
      const comparison = comparisonOf(common, alone);
      const curves = { common: thinned(common), alone: thinned(alone), ...(comparison && { comparison }) };
      return common.length > 0 ? [{ ...(name !== undefined && { set: name }), ...curves }] : [];
    });
    return this.#curves;
  }

  /** Returns whether there is something new. */
  #follow(path: string | undefined): boolean {
    const known = this.#common.get(path);
    const newest = known?.rounds.at(-1)?.round ?? -1;
    const more = measuredCurve(this.#store, path, newest + 1);
    // Round 0 is measured again for other samples, and late in a data directory of an older release.
    const start = measuredCurve(this.#store, path, 0, 0);
    const lacksStart =
      start.rounds.length > 0 && start.sample === known?.sample && known.rounds[0]?.round !== 0;
    if (known && more.rounds.length === 0 && !lacksStart) return false;
    const continues = known?.sample === more.sample && !lacksStart && known.rounds.length < heldPointsMax;
    this.#common.set(
      path,
      continues ? { ...more, rounds: [...known.rounds, ...more.rounds] } : measuredCurve(this.#store, path),
    );
    return true;
  }
}
