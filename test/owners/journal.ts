import type { World } from '../world/world.ts';
import type { Invariant } from './sequence.ts';

export class Violation extends Error {
  readonly invariant: Invariant;

  constructor(invariant: Invariant, problem: string) {
    super(problem);
    this.invariant = invariant;
  }
}

/** Whether the CLI has a remedy for it: the product's own errors, and a full disk. */
export const isExplained = (error: unknown): boolean =>
  'facts' in Object(error) || Object(error).code === 'ENOSPC';

/** What has happened in a sequence. The first violation ends its world. */
export class Journal {
  readonly trace: string[] = [];
  readonly exercised = new Set<string>();
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  log(line: string): void {
    const { timeline, folder } = this.#world;
    this.trace.push(`${(timeline.nowMs / 1_000).toFixed(3)} ${line.replaceAll(folder, '')}`);
  }

  check(invariant: Invariant, holds: boolean, problem: string): void {
    this.exercised.add(invariant);
    if (!holds) this.#world.fail(new Violation(invariant, problem.replaceAll(this.#world.folder, '')));
  }
}
