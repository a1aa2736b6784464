/** A sequence is data. Its text is `privacy+amend 7: crash friend; wait 4; amend founder rate`. */
import { type Feature, type FeaturePair, featureNames, featurePairs } from '@murmuration/base';

/** Each action, with the ways to do it. All but `wait` name an owner first. */
export const actionVariants = {
  start: ['', 'private', 'spent', 'memorize', 'no-memorize', 'form', 'again', 'answer', 'discard'],
  move: ['folder', 'diary'],
  join: ['far'],
  reconsider: [''],
  wait: [''],
  stop: [''],
  crash: [''],
  vanish: [''],
  sleep: [''],
  wake: [''],
  edit: ['more', 'unusable', 'protected', 'original'],
  amend: ['rate', 'weights', 'back'],
  accept: [''],
  exclude: [''],
  readmit: [''],
  fill: ['nearly', 'wholly'],
  free: [''],
  hold: [''],
  backup: [''],
  restore: [''],
  personalize: [''],
  diverge: [''],
} as const;
export type Action = keyof typeof actionVariants;

export const invariants = [
  'key',
  'rounds',
  'noise',
  'choice',
  'secrets',
  'epsilon',
  'retries',
  'survival',
  'progress',
  'left-out',
  'withdrawal',
  'contribution',
  'departure',
  'ruin',
] as const;
export type Invariant = (typeof invariants)[number];

export const allowedPairs: readonly FeaturePair[] = featurePairs.filter(
  ({ verdict }) => verdict !== 'refused',
);

export interface Sequence {
  /** `always-on` gives the vote to the friend, and `three` adds an owner. `mixed`: fine-tuning with early stopping, where only the friend is private. `asked`: all decline to memorize. `plan`: sites sum without training. `fast`: many rounds a second. `turns`: a stop hands the vote over. */
  readonly features: readonly (
    | Feature
    | 'always-on'
    | 'three'
    | 'mixed'
    | 'asked'
    | 'plan'
    | 'fast'
    | 'turns'
    | 'sums'
  )[];
  /** Of keys, noise and jitter. */
  readonly seed: number;
  readonly steps: readonly string[];
}

export interface Outcome {
  readonly violation?: { readonly invariant: Invariant; readonly problem: string };
  /** Actions that took effect, invariants that had something to check, and pairs that were seen at work. */
  readonly exercised: readonly string[];
  /** All steps and events, with their times. */
  readonly trace: readonly string[];
}

export const ownersOf = (features: Sequence['features']): readonly string[] =>
  features.includes('secure') || features.includes('three')
    ? ['founder', 'friend', 'third']
    : ['founder', 'friend'];

export const formatSequence = ({ features, seed, steps }: Sequence): string =>
  `${features.join('+')} ${seed}: ${steps.join('; ')}`;

export function parseSequence(text: string): Sequence {
  const [, names = '', seed, rest = ''] = /^(\S+) (\d+):(.*)$/.exec(text) ?? [];
  const features = names.split('+') as Sequence['features'];
  const steps = rest
    .split(';')
    .map((step) => step.trim())
    .filter(Boolean);
  const isStep = (step: string): boolean => {
    const [action, who = '', variant = ''] = step.split(' ');
    const variants: readonly string[] = actionVariants[action as Action] ?? [];
    return (
      variants.includes(variant) && (action === 'wait' ? Number(who) > 0 : ownersOf(features).includes(who))
    );
  };
  const bad =
    features.find(
      (name) =>
        ![...featureNames, 'always-on', 'three', 'mixed', 'asked', 'plan', 'fast', 'turns', 'sums'].includes(
          name,
        ),
    ) ?? steps.find((step) => !isStep(step));
  if (bad !== undefined)
    throw new Error(
      `Cannot read "${bad || text}". A sequence looks like "privacy+amend 7: start founder; wait 4".`,
    );
  return { features, seed: Number(seed), steps };
}
