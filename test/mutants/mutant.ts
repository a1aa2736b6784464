import type { Mutant as Hooks } from '@murmuration/simulator';
import type { Replacement } from './replacement.ts';

/** A deliberately broken build. The suite must notice each one. */
export interface Mutant extends Hooks {
  /** The scenario that notices it. */
  readonly plan: string;
  readonly replacements: readonly Replacement[];
}
