/** What a run is made of, by the options of `murmur init`. */
import { type RunConfigInput, type RunSizes, runDefaults, second, sizeDefaults } from '@murmuration/base';
import type { FoundOptions, RunModel } from '@murmuration/run';
import { bitsOf, type InitOptions, type InnerSettings, optimizers } from './init-options.ts';
import { defenceOf } from './strangers-options.ts';
import { adapterDeltas, adapterOptimizer, adapterOptions } from './training-options.ts';

function scheduleOf(options: InitOptions): InnerSettings['schedule'] {
  const { floor } = runDefaults.inner.schedule;
  switch (options.schedule) {
    case 'constant':
      return { kind: 'constant' };
    case 'cosine':
      return { kind: 'cosine', floor };
    case 'wsd':
      return {
        kind: 'wsd',
        floor,
        decayRounds: options.decayRounds ?? Math.max(1, Math.round(options.rounds / 5)),
      };
  }
}

function membershipOf({ voters, ...chosen }: InitOptions): Partial<RunConfigInput['membership']> {
  return {
    votersMax: voters,
    ...(chosen.earnedAfter === undefined ? {} : { earnedAfter: chosen.earnedAfter }),
    ...(chosen.silentAfter === undefined ? {} : { silentAfter: chosen.silentAfter }),
    ...(chosen.stall === undefined ? {} : { stallMs: Math.round(chosen.stall * second) }),
  };
}

/** What a run is made of, as the command line says it. */
export const foundOptions = (
  options: InitOptions,
  model: RunModel,
  sets?: NonNullable<FoundOptions['evaluation']>['sets'],
): FoundOptions => ({
  directory: options.store,
  name: options.name,
  ...(options.founder && { coFounders: options.founder }),
  ...(options.spare && { spares: options.spare }),
  ...(options.address && { addresses: options.address }),
  closed: options.closed,
  ...(options.askPrivacy && { privacy: options.askPrivacy }),
  ...(sets && { evaluation: { every: options.evaluateEvery, sets } }),
  quorum: options.quorum,
  rounds: options.rounds,
  steps: options.steps,
  overlapSteps: options.overlap,
  batch: options.batch,
  inner: {
    optimizer:
      options.train?.kind === 'lora' && options.optimizer === 'adamw'
        ? adapterOptimizer
        : optimizers[options.optimizer],
    learningRate: options.learningRate,
    weightDecay: options.weightDecay,
    clipNorm: options.clip,
    schedule: scheduleOf(options),
    accumulate: options.accumulate,
  },
  model,
  aggregation: options.aggregation,
  ...defenceOf(options),
  k: options.k,
  ...(options.kMin === undefined ? {} : { kMin: options.kMin }),
  bits: bitsOf[options.bits],
  ...(options.train?.kind === 'lora' && adapterDeltas),
  ...(options.fragments === undefined ? {} : { fragments: options.fragments }),
  ...(options.shift === undefined ? {} : { shift: { gain: options.shift, decay: 2 * options.shift } }),
  graceMs: Math.round(options.grace * second),
  viewTimeoutMs: Math.round(options.viewTimeout * second),
  membership: membershipOf(options),
});

/** What was given, and for adapters what suits them. */
export function withAdapterOptions(options: InitOptions, isGiven: (option: string) => boolean): InitOptions {
  if (options.train?.kind !== 'lora') return options;
  const open = Object.entries(adapterOptions).filter(([option]) => !isGiven(option));
  return { ...options, ...Object.fromEntries(open) };
}

/** What was given, and for a large model the timeouts and the learning rate that suit it. */
export function withSizeOptions(
  options: InitOptions,
  sizes: RunSizes,
  isGiven: (option: string) => boolean,
): InitOptions {
  const suited = sizeDefaults(sizes);
  if (!suited) return options;
  const { graceMs, viewTimeoutMs, learningRate } = suited;
  const all = {
    grace: graceMs / second,
    viewTimeout: viewTimeoutMs / second,
    ...(learningRate && options.optimizer === 'adamw' && { learningRate }),
  };
  return { ...options, ...Object.fromEntries(Object.entries(all).filter(([option]) => !isGiven(option))) };
}
