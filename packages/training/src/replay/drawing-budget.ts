import { drawingTime } from './defaults.ts';

export type Purpose = keyof typeof drawingTime;

/** Two token buckets of seconds, which training fills. */
export class DrawingBudget {
  readonly #saved: Record<Purpose, number> = { first: drawingTime.first.savedSecondsMax, later: 0 };
  #counted = 0;

  /** `trainingSeconds` is a total, and includes those that were spent here. */
  earn(trainingSeconds: number): void {
    const seconds = Math.max(0, trainingSeconds - this.#counted);
    this.#counted += seconds;
    for (const purpose of ['first', 'later'] as const) {
      const { share, savedSecondsMax } = drawingTime[purpose];
      this.#saved[purpose] = Math.min(savedSecondsMax, this.#saved[purpose] + share * seconds);
    }
  }

  allows(purpose: Purpose): boolean {
    return this.#saved[purpose] > 0;
  }

  spend<Result>(
    purpose: Purpose,
    work: () => Promise<Result>,
    now = (): number => performance.now(),
  ): Promise<Result> {
    const startedMs = now();
    return work().finally(() => {
      const seconds = (now() - startedMs) / 1_000;
      this.#saved[purpose] -= seconds;
      this.#counted += seconds;
    });
  }
}
