/**
 * Opens what was spent of some data, and goes on from there. The machine's ledger and the peer's own folder have the same
 * form: collections of records, and beside each what was spent of it. At the start both are made to say the same. A
 * charge is written first and checked afterwards, so that of two peers that charge at the same time neither overlooks the
 * other.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { FactError } from '@murmuration/base';
import {
  defaultUnit,
  guaranteeInWords,
  type NoisySteps,
  PrivacyError,
  pldEpsilonOf,
  pldNoiseAround,
  pldNoiseFor,
  pldStepsWithin,
} from '@murmuration/privacy';
import type { Budget, BudgetData, BudgetInit, CountedBudgetInit } from './budget.ts';
import { type Cohort, cohortOf, linksOf, versionOf } from './cohorts.ts';
import {
  type Collection,
  collectionIds,
  collectionOf,
  readCollections,
  writeCollection,
} from './collections.ts';
import { declarationIn, declare } from './declaration.ts';
import { BudgetError, diskError } from './errors.ts';
import { expectSameGrouping, groupingOf } from './grouping.ts';
import { shared, union } from './marks.ts';
import { noisyCount } from './noisy-count.ts';
import { clearRestored } from './restored.ts';
import { type Spending, Spendings } from './spendings.ts';

const logPath = (folder: string, id: string): string => join(folder, id, 'spent');
const logOf = (folder: string, { id }: Collection): Spendings => new Spendings(logPath(folder, id));

/** Brings into one folder what only the other one has. */
function bring(from: string, to: string, collections: readonly Collection[]): void {
  for (const collection of collections) {
    writeCollection(to, collection);
    linksOf(to, collection.id).include(linksOf(from, collection.id).read());
    const there = logOf(to, collection);
    there.add([...logOf(from, collection).all].filter((spending) => !there.has(spending)));
  }
}

/** The marks of the units that a collection has, too. */
function unitsIn(collection: Collection, { marks, aliases }: BudgetData): BigUint64Array {
  const same = shared(marks, collection.marks);
  if (!aliases) return same;
  const known = new Set(shared(aliases.toSorted(), collection.marks));
  return union(
    same,
    marks.filter((_, at) => known.has(aliases[at] as bigint)),
  );
}

/** Equal steps together. */
class Phases {
  readonly #phases = new Map<string, NoisySteps>();

  constructor(spendings: Iterable<Spending>) {
    for (const spending of spendings) this.add(spending);
  }

  add({ rate, noise, steps }: Spending): void {
    const key = `${rate} ${noise}`;
    this.#phases.set(key, { rate, noise, steps: steps + (this.#phases.get(key)?.steps ?? 0) });
  }

  get all(): readonly NoisySteps[] {
    return [...this.#phases.values()];
  }
}

const roundedUp = (noise: number): number => Math.ceil(noise * 1_000) / 1_000;
/** Beyond this share of ε no new noise is chosen. */
const nearlyUsed = 0.95;
/** `murmur status` rounds ε to two decimals. */
const roundingError = 0.005;
/** In the name of a charge whose noise no real step had. */
const restEnding = '-rest';

class DataBudget implements Budget {
  readonly rate: number;
  readonly count: number | undefined;
  readonly noise: number;
  readonly leftOut: BigUint64Array;
  readonly #init: BudgetData;
  /** A count that nothing has left of yet. */
  #unpaid: readonly Spending[] = [];
  /** Of units and records. */
  readonly #marks: BigUint64Array;
  readonly #life = randomBytes(6).toString('hex');
  #charges = 0;
  readonly #own: Collection;
  /** By collection: all that counts for these data. */
  #logs: ReadonlyMap<string, Spendings> = new Map();
  /** What the ledger had when that was found. */
  #version: string | undefined;
  #phases = new Phases([]);
  #stepsLeft = 0;

  constructor(init: BudgetInit | CountedBudgetInit) {
    this.#init = init;
    const { ledger, own, marks, contents = marks } = init;
    this.#marks = contents === marks ? marks : union(marks, contents);
    for (const folder of [ledger, own]) mkdirSync(folder, { recursive: true, mode: 0o700 });
    bring(own, ledger, readCollections(own));
    // What is refused leaves no trace that would join other data to these.
    const declared = declarationIn(own);
    const { known, links } = this.#find(declared.newCohort);
    const others = known.filter(({ id }) => !this.#logs.has(id));
    this.leftOut = others.map((each) => unitsIn(each, init)).reduce(union, new BigUint64Array());
    this.#expectOneUnit();
    this.count = 'plan' in init ? this.#countUnits() : undefined;
    const { rate, steps, keptRate = rate } = 'plan' in init ? init.plan(this.count as number) : init;
    this.rate = this.#lastSteps?.rate === keptRate ? keptRate : rate;
    this.noise = this.#chooseNoise(steps);
    this.#own = collectionOf(known, this.#marks);
    writeCollection(ledger, this.#own);
    linksOf(ledger, this.#own.id).include(links);
    bring(ledger, own, this.#find().collections);
    if (declared.spent !== undefined) {
      this.#topUp(declared.spent);
      clearRestored(own);
    }
    declare(own, {});
    this.#count();
  }

  get spent(): number {
    return pldEpsilonOf(this.#phases.all, this.#init.guarantee.delta);
  }

  get stepsLeft(): number {
    return this.#stepsLeft;
  }

  get files(): readonly string[] {
    const { ledger, own } = this.#init;
    return [logPath(own, this.#own.id), ...this.#logs.keys().map((id) => logPath(ledger, id))];
  }

  charge(steps: number): void {
    this.chargeOnce(`${this.#life}-${this.#charges++}`, steps);
  }

  chargeOnce(name: string, steps: number): boolean {
    const { ledger, own, guarantee } = this.#init;
    try {
      this.#readOn();
      if (this.#logs.values().some((log) => log.has({ name }))) return false;
      if (steps > this.#stepsLeft) throw this.#end();
      const spending = { name, unit: guarantee.unit, rate: this.rate, noise: this.noise, steps };
      const spendings = [...this.#unpaid, { ...spending, ...groupingOf(this.#init) }];
      for (const log of [this.#logs.get(this.#own.id), logOf(own, this.#own)]) log?.add(spendings);
      for (const each of spendings) this.#phases.add(each);
      this.#unpaid = [];
      this.#stepsLeft -= steps;
      if (this.#readOn() && this.spent > guarantee.epsilon) throw this.#end();
      return true;
    } catch (error) {
      // What was read or written before the failure is counted at the next charge.
      if (!(error instanceof BudgetError)) this.#version = undefined;
      throw diskError(error, `${ledger} and ${own}`);
    }
  }

  /** Counts what others have charged since; gives whether they have. */
  #readOn(): boolean {
    const others = [...this.#logs.values()].flatMap((log) => log.readOn());
    if (others.length === 0 && this.#version === versionOf(this.#init.ledger)) return false;
    this.#find();
    this.#expectOneUnit();
    this.#count();
    return true;
  }

  #end(): BudgetError {
    const { guarantee } = this.#init;
    return new BudgetError(
      `The privacy budget of these data is exhausted: ${this.spent.toFixed(2)} of ` +
        `${guaranteeInWords(guarantee)} is spent. This includes all peers on this machine that trained on ` +
        'these data, or on earlier data of the same peer or path.',
      { code: 'budget-spent', spent: this.spent, ...guarantee },
    );
  }

  /** Finds what counts for the data; `known` is all that the ledger has. */
  #find(isNew = false): Cohort & { readonly known: readonly Collection[] } {
    const { ledger, own, paths = [] } = this.#init;
    this.#version = versionOf(ledger);
    const known = readCollections(ledger);
    const cohort = cohortOf({
      ledger,
      collections: known,
      marks: this.#marks,
      paths,
      own: collectionIds(own),
      isNew,
    });
    this.#logs = new Map(cohort.collections.map((each) => [each.id, logOf(ledger, each)]));
    return { ...cohort, known };
  }

  /** Charges what the ledger lacks of an ε that the owner has declared: whole steps, and a noisier one for the rest. */
  #topUp(declared: number): void {
    const { own, guarantee } = this.#init;
    const { rate, noise } = this;
    const spent = new Phases(this.#spendings).all;
    if (declared <= pldEpsilonOf(spent, guarantee.delta)) return;
    // The original has not exceeded its guarantee, unless the owner declares that.
    const isCapped = declared <= guarantee.epsilon && declared + roundingError > guarantee.epsilon;
    const goal = { ...guarantee, ...(!isCapped && { epsilon: declared + roundingError }), rate };
    const steps = pldStepsWithin({ ...goal, noise, spent });
    const whole = steps > 0 ? [{ name: `${this.#life}-declared`, rate, noise, steps }] : [];
    const { within, beyond } = pldNoiseAround({ ...goal, steps: 1, spent: [...spent, ...whole] });
    const restNoise = isCapped ? within : beyond;
    const rest = restNoise ? [{ name: this.#life + restEnding, rate, noise: restNoise, steps: 1 }] : [];
    const spendings = [...whole, ...rest].map((each) => ({
      ...each,
      unit: guarantee.unit,
      ...groupingOf(this.#init),
    }));
    for (const log of [this.#logs.get(this.#own.id), logOf(own, this.#own)]) log?.add(spendings);
  }

  get #spendings(): readonly Spending[] {
    return [...this.#logs.values()].flatMap((log) => [...log.all]);
  }

  get #lastSteps(): Spending | undefined {
    const steps = this.#spendings.filter(({ count }) => count === undefined);
    return steps.findLast(({ name }) => !name.endsWith(restEnding)) ?? steps.at(-1);
  }

  #count(): void {
    this.#phases = new Phases(this.#spendings);
    const spent = [...this.#phases.all, ...this.#unpaid];
    this.#stepsLeft = pldStepsWithin({ ...this.#init.guarantee, rate: this.rate, noise: this.noise, spent });
  }

  /** Once for the data, however they change: a new count would show that they have. */
  #countUnits(): number {
    const kept = this.#spendings.findLast(({ count }) => count !== undefined)?.count;
    if (kept !== undefined) return kept;
    const counted = noisyCount(this.#init.marks.length, this.#init.guarantee, `${this.#life}-count`);
    this.#unpaid = [counted];
    return counted.count;
  }

  #expectOneUnit(): void {
    const { guarantee } = this.#init;
    // What was spent for each document bounds each single row, too.
    const isByRow = guarantee.unit === 'row' && (this.#init.largestGroup ?? 1) <= 1;
    const other = this.#spendings.find(
      ({ unit }) => unit !== guarantee.unit && !(isByRow && unit === defaultUnit),
    );
    if (!other) {
      expectSameGrouping(this.#init, this.#spendings);
      return;
    }
    throw new BudgetError(
      `Cannot change the privacy unit: these data are already protected with unit=${other.unit}, and budgets ` +
        'for different units cannot be combined. Use --privacy ' +
        `${guaranteeInWords({ ...guarantee, unit: other.unit })}, or --privacy-new-cohort if the data are ` +
        'about other people.',
      { code: 'other-unit', unit: other.unit, wanted: guarantee.unit },
    );
  }

  /** Chosen once for the data: a budget that is nearly used up is not stretched by noise in which nothing is left. */
  #chooseNoise(steps: number): number {
    const { guarantee } = this.#init;
    const { rate } = this;
    const spent = new Phases(this.#spendings).all;
    const last = this.#lastSteps;
    const isNearlyUsed = pldEpsilonOf(spent, guarantee.delta) > nearlyUsed * guarantee.epsilon;
    // Earlier steps without a count had about the same rate, from the exact number.
    if (last && (last.rate === rate || isNearlyUsed || this.#unpaid.length > 0)) return last.noise;
    return roundedUp(pldNoiseFor({ ...guarantee, rate, steps, spent: [...spent, ...this.#unpaid] }));
  }
}

/** Throws `BudgetError` `other-unit`, `bad-settings`, `disk`, and what `plan` throws. */
export function openBudget(init: BudgetInit | CountedBudgetInit): Budget {
  try {
    return new DataBudget(init);
  } catch (error) {
    if (error instanceof PrivacyError)
      throw new BudgetError(error.message, { code: 'bad-settings' }, { cause: error });
    if (error instanceof FactError) throw error;
    throw diskError(error, `${init.ledger} and ${init.own}`);
  }
}
