/**
 * Second moments that peers have in common. Adam divides a parameter's step by the root of its second moment. With a
 * denominator of its own a peer moves what only its data need at full speed, but alone, and averaging over R peers
 * leaves a fraction of it; Adam on the mean gradient would move it as fast as all else. With one denominator for all,
 * the mean of the peers' steps is a step by their mean gradient.
 *
 * So now and then each delta says its author's second moments, in few numbers (`factored-moments.ts`), and every peer
 * goes on from the mean of what was said since they were due. They are no part of θ: a peer that has not heard all of
 * them trains on with what it has.
 *
 * Where sites are weighted by samples, a small one with another prevalence has far larger gradients than the mean. They
 * would grow its denominator between exchanges, and it would lose weight. So its squared gradients count only by its share.
 */

import type { PeerId, RunConfig } from '@murmuration/base';
import type { CheckpointContents, CheckpointReader, SaidMoments } from '@murmuration/delta';
import { momentAuthorsMax } from '../defaults.ts';
import {
  factorMoments,
  type MomentTensor,
  multiplyFactors,
  sumOfFactors,
} from '../optimizers/factored-moments.ts';
import type { OptimizerMemory } from '../optimizers/optimizer.ts';

/** Where a peer's own second moments are. */
export interface SecondMoments {
  /** False before the optimizer's first step. */
  readonly areKnown: boolean;
  /** Their factors, without Adam's bias; nothing where they are not at hand. */
  factor(): Float32Array | undefined;
  /** Goes on from a weighted sum of factors. */
  replace(sum: Float32Array, weight: number): void;
  /** From now on, squared gradients enter with this factor. */
  weigh?(share: number): void;
}

export interface CommonMoments extends Pick<SecondMoments, 'weigh'> {
  /** Whether a delta from this height should have them. */
  areDue(height: number): boolean;
  /** What a delta from this height says: nothing, unless it is the first since moments were due. */
  say(height: number): Float32Array | undefined;
  /** Takes in what the block of a height says. True when the optimizer's second moments have changed. */
  hear(height: number, inputs: readonly SaidMoments[]): boolean;
  /** What a checkpoint keeps. */
  describe(): CheckpointContents;
  /** Goes on from what `describe` gave. */
  restore(state: unknown, arrays: CheckpointReader): void;
}

/** What was said since second moments were due. */
interface Heard {
  /** When they were due; −1: never yet. */
  readonly dueAt: number;
  readonly authors: readonly PeerId[];
  readonly weight: number;
  /** Something was heard that the optimizer does not have yet. */
  readonly isNews: boolean;
}

interface SavedMoments {
  readonly saidAt: number;
  readonly heard: Heard;
}

/** The newest height up to this one at which moments are due: 0, powers of two, then every `every`. */
function dueHeight(height: number, every: number): number {
  if (height >= every) return height - (height % every);
  return height > 0 ? 2 ** Math.floor(Math.log2(height)) : 0;
}

type Optimizer = Pick<OptimizerMemory, 'step' | 'states'>;

/** Those of the engine's own optimizer; SGD has none. */
function momentsOf(
  { inner }: RunConfig,
  optimizer: Optimizer,
  tensors: readonly MomentTensor[],
): SecondMoments | undefined {
  const { optimizer: settings } = inner;
  const { first, second } = optimizer.states;
  if (!second || settings.kind === 'sgd') return undefined;
  /** What Adam's bias correction divides moments by. */
  const biasOf = (beta: number): number => 1 - beta ** optimizer.step;
  let share = 1;
  /** The factors to which this peer's weighted squares have been added since a step. */
  let base: { readonly step: number; readonly factors: Float32Array } | undefined;
  const rebase = (): void => {
    base = share < 1 ? { step: optimizer.step, factors: factorMoments(second, tensors, 1) } : undefined;
  };
  return {
    get areKnown() {
      return optimizer.step > 0;
    },
    weigh(next) {
      if (next === share) return;
      share = next;
      rebase();
    },
    factor() {
      const factors = factorMoments(second, tensors, 1 / biasOf(settings.beta2));
      if (!base || base.step > optimizer.step) return factors;
      const left = settings.beta2 ** (optimizer.step - base.step) / biasOf(settings.beta2);
      return base.factors.map(
        (old, at) => left * old + Math.max(0, (factors[at] as number) - left * old) / share,
      );
    },
    replace(sum, weight) {
      multiplyFactors(sum, tensors, biasOf(settings.beta2) / weight, second);
      if (!first) return;
      // No mean of squares is below the square of the mean. Where the first gradients came after second moments were
      // said, what was said is 0, and Adam's step would be as good as infinite.
      const factor = biasOf(settings.beta2) / biasOf(settings.beta1) ** 2;
      for (let i = 0; i < second.length; i++)
        second[i] = Math.max(second[i] as number, factor * (first[i] as number) ** 2);
      rebase();
    },
  };
}

/** Makes a run's common moments, over an optimizer or a trainer's file; `undefined` where each peer keeps its own. */
export function createCommonMoments(
  run: RunConfig,
  holder: Optimizer | SecondMoments,
  tensors: readonly MomentTensor[],
): CommonMoments | undefined {
  const { moments: shared } = run.delta;
  const { clipNorm } = run.inner;
  const own = 'states' in holder ? momentsOf(run, holder, tensors) : holder;
  if (!shared || !own) return undefined;
  const { every, values } = shared;
  let saidAt = -1;
  let heard: Heard = { dueAt: -1, authors: [], weight: 0, isNews: false };
  /** Σ of what the authors said, each by its weight. */
  const sum = new Float32Array(values);
  const areDue = (height: number): boolean => dueHeight(height, every) > saidAt;

  /** No mean of squared gradients is above the squared norm that gradients are clipped to: so much may anybody say. */
  const within = (moments: Float32Array): number =>
    Math.min(1, clipNorm ** 2 / sumOfFactors(moments, tensors));

  /** Once per author and period. */
  function add({ author, weight, moments }: SaidMoments, dueAt: number): void {
    if (dueAt > heard.dueAt) {
      heard = { dueAt, authors: [], weight: 0, isNews: false };
      sum.fill(0);
    }
    const { authors } = heard;
    if (authors.includes(author) || authors.length >= momentAuthorsMax) return;
    heard = { dueAt, authors: [...authors, author], weight: heard.weight + weight, isNews: true };
    const share = weight * within(moments);
    for (let i = 0; i < sum.length; i++) sum[i] = (sum[i] as number) + share * (moments[i] as number);
  }

  return {
    areDue,
    weigh: (share) => own.weigh?.(share),
    say(height) {
      const factors = own.areKnown && areDue(height) ? own.factor() : undefined;
      if (factors) saidAt = height;
      return factors;
    },
    hear(height, inputs) {
      for (const input of inputs) if (input.moments.length > 0) add(input, dueHeight(height - 1, every));
      // Before its first step an optimizer has no moments that could be replaced.
      if (!heard.isNews || !own.areKnown) return false;
      heard = { ...heard, isNews: false };
      own.replace(sum, heard.weight);
      return true;
    },
    describe: () => ({ state: { saidAt, heard } satisfies SavedMoments, arrays: [sum] }),
    restore(state, arrays) {
      ({ saidAt, heard } = state as SavedMoments);
      arrays.fill(sum);
    },
  };
}
