/**
 * What happens to a gradient: micro-batches are summed, the sum is averaged and its norm clipped, the run's rule moves
 * the parameters, and running statistics move by their own rule. Everything is flat vectors in one memory, which
 * onnxruntime reads (`parameters`) and writes (`gradient`) where they lie.
 */
import type { ParameterLayout, RunConfig } from '@murmuration/base';
import { createVectorMemory, type FlatVector } from '@murmuration/delta';
import type { ParameterDeclaration } from '@murmuration/graph';
import { presets } from '@murmuration/recipe';
import { createAdamW } from './adamw.ts';
import { createMuon } from './muon.ts';
import { createOrthogonalizer } from './newton-schulz.ts';
import { parameterRanges, splitMatrices } from './ranges.ts';
import { createSgd } from './sgd.ts';
import type { StepNumbers, UpdateRule } from './update-rule.ts';

/** What must be kept to go on training. */
export interface OptimizerMemory {
  /** θ_local: N values that never move. */
  readonly parameters: Float32Array;
  /** By name; none where a trainer has them. */
  readonly states: Readonly<Record<string, Float32Array>>;
  /** Σ of the collected gradients, where the run averages several; it must be kept unless `collected` is 0. */
  readonly sum: Float32Array | undefined;
  /** Updates taken. */
  step: number;
  /** Micro-batches since the last update. */
  collected: number;
}

/** For an engine that makes no steps itself. */
export const withoutState = (): OptimizerMemory => ({
  parameters: new Float32Array(),
  states: {},
  sum: undefined,
  step: 0,
  collected: 0,
});

/** How a micro-batch after the first enters a step: sum ← kept·sum + added·gradient. */
export interface Blend {
  readonly kept: number;
  readonly added: number;
}

export const plainSum: Blend = { kept: 1, added: 1 };

/** The vectors of a step, and what moves them. */
export interface Optimizer extends OptimizerMemory {
  /** Of a micro-batch: N values that never move. */
  readonly gradient: Float32Array;
  /** Takes the gradient of one more micro-batch in. */
  collect(blend?: Blend): void;
  /** Forgets what was collected. */
  discard(): void;
  /** Euclidean norm of the mean gradient before clipping, without running statistics. Not finite when it is not. */
  gradientNorm(): number;
  /** One step by the mean of what was collected, its norm scaled down to `clipNorm` at most. `decayFactor` multiplies the weight decay. */
  update(learningRate: number, gradientNorm: number, decayFactor?: number): Promise<void>;
  /** The first half of `update`: counts the step, and gives its numbers. */
  beginStep(...step: Parameters<Optimizer['update']>): StepNumbers;
}

/** Which parameters there are, and the run's settings for them. */
export interface OptimizerInit {
  readonly declarations: readonly ParameterDeclaration[];
  readonly layout: ParameterLayout;
  readonly inner: RunConfig['inner'];
  /** Threads of a rule that runs graphs. */
  readonly threads: number;
  /** Over so many updates a fresh optimizer reaches the learning rate, whatever its rule; 10 unless given. */
  readonly warmupSteps?: number | undefined;
}

function createRule({ declarations, layout, inner, threads }: OptimizerInit): UpdateRule {
  const { optimizer, weightDecay } = inner;
  const { trained } = parameterRanges(declarations, layout);
  switch (optimizer.kind) {
    case 'adamw':
      return createAdamW(trained, { ...optimizer, weightDecay });
    case 'sgd':
      return createSgd(trained, { ...optimizer, weightDecay });
    case 'muon': {
      const orthogonalizer = createOrthogonalizer(optimizer.iterations, threads);
      return createMuon(splitMatrices(declarations, layout), { ...optimizer, weightDecay }, orthogonalizer);
    }
    default:
      return optimizer satisfies never;
  }
}

function allocate(rule: UpdateRule, length: number, accumulate: number) {
  const memory = createVectorMemory([
    length,
    length,
    accumulate > 1 ? length : 0,
    rule.scratch ?? 0,
    ...Object.values(rule.states),
  ]);
  const [parameters, gradient, sum, scratch, ...states] = memory.vectors as [
    FlatVector,
    FlatVector,
    FlatVector,
    FlatVector,
    ...FlatVector[],
  ];
  return { memory, parameters, gradient, sum, scratch, states };
}

/** Makes a run's optimizer. */
export function createOptimizer(init: OptimizerInit): Optimizer {
  const { declarations, layout, inner, warmupSteps = presets.default.schedule.warmupSteps } = init;
  const { clipNorm, accumulate } = inner;
  const { trained, averages } = parameterRanges(declarations, layout);
  const rule = createRule(init);
  const { memory, parameters, gradient, sum, scratch, states } = allocate(rule, layout.length, accumulate);
  const names = Object.keys(rule.states);
  const whole = { sum: { vector: sum, from: 0 }, gradient: { vector: gradient, from: 0 } };
  const collectedIn = accumulate > 1 ? sum : gradient;

  function updateAverages(scale: number): void {
    for (const { start, end, momentum } of averages)
      memory.run(
        'descend',
        end - start,
        {
          parameters: { vector: parameters, from: start },
          direction: { vector: collectedIn, from: start },
        },
        { keep: 1, rate: (1 - momentum) * scale },
      );
  }

  const optimizer: Optimizer = {
    parameters: parameters.values,
    gradient: gradient.values,
    states: Object.fromEntries(names.map((name, index) => [name, (states[index] as FlatVector).values])),
    sum: accumulate > 1 ? sum.values : undefined,
    step: 0,
    collected: 0,
    collect(blend) {
      if (accumulate > 1 && optimizer.collected === 0) sum.values.set(gradient.values);
      else if (accumulate > 1 && blend)
        memory.run(
          'descend',
          layout.length,
          { parameters: whole.sum, direction: whole.gradient },
          { keep: blend.kept, rate: -blend.added },
        );
      else if (accumulate > 1) memory.run('accumulate', layout.length, whole, {});
      optimizer.collected++;
    },
    discard() {
      optimizer.collected = 0;
    },
    gradientNorm() {
      const squares = trained.reduce(
        (total, { start, end }) =>
          total + memory.sumOfSquares({ vector: collectedIn, from: start }, end - start),
        0,
      );
      return Math.sqrt(squares) / optimizer.collected;
    },
    beginStep(learningRate, gradientNorm, decayFactor = 1) {
      const step = ++optimizer.step;
      const mean = 1 / optimizer.collected;
      const clip = gradientNorm > clipNorm ? clipNorm / gradientNorm : 1;
      const fresh = Math.min(1, step / warmupSteps);
      return { mean, scale: clip * mean, learningRate: learningRate * fresh, decayFactor, step };
    },
    async update(...step) {
      const numbers = optimizer.beginStep(...step);
      updateAverages(numbers.mean);
      await rule.update({ ...numbers, memory, parameters, gradient: collectedIn, states }, scratch);
      optimizer.collected = 0;
    },
  };
  return optimizer;
}
