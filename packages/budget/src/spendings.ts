/**
 * What was spent, as a file that only grows: a line for each charge, which has a name of its own. So two files of the
 * same collection are put together by the names, and processes that write at the same time lose nothing.
 */
import { JsonLines } from './json-lines.ts';

export interface Spending {
  readonly name: string;
  readonly unit: string;
  /** Present where the data had a `largestGroup`. */
  readonly isGrouped?: true;
  readonly rate: number;
  readonly noise: number;
  readonly steps: number;
  /** Where this was no training but a noisy count of the units: its result. */
  readonly count?: number;
}

const isSpending = ({ name, unit, rate, noise, steps }: Partial<Spending>): boolean =>
  [name, unit].every((text) => typeof text === 'string') &&
  [rate, noise, steps].every((number) => typeof number === 'number' && number >= 0);

const remedy =
  'Its charge is unknown. Delete the line, then start with --privacy-spent EPSILON, using the last ε that ' +
  'murmur status showed.';

export class Spendings {
  readonly #lines: JsonLines<Spending>;
  readonly #known = new Map<string, Spending>();

  /** Throws `BudgetError` `disk` for a damaged line, as `readOn` does. */
  constructor(path: string) {
    this.#lines = new JsonLines<Spending>(path, { isValid: isSpending, remedy });
    this.readOn();
  }

  get all(): Iterable<Spending> {
    return this.#known.values();
  }

  has({ name }: Pick<Spending, 'name'>): boolean {
    return this.#known.has(name);
  }

  /** Reads what others have written since. Gives what is new. */
  readOn(): readonly Spending[] {
    const fresh = this.#lines.read().filter((each) => !this.has(each));
    for (const each of fresh) this.#known.set(each.name, each);
    return fresh;
  }

  /** Durable when it returns. */
  add(spendings: readonly Spending[]): void {
    this.#lines.append(spendings);
    for (const each of spendings) this.#known.set(each.name, each);
  }
}
