import type { Guarantee } from '@murmuration/privacy';

export interface BudgetData {
  /** Folder in which all peers of this machine count. Made if missing. */
  readonly ledger: string;
  /** Folder that goes along when the peer's is copied or moved, with all that was spent of its data. Made if missing. */
  readonly own: string;
  readonly guarantee: Guarantee;
  /** Where a column groups records under a unit that otherwise means each record: the records of the largest group. */
  readonly largestGroup?: number | undefined;
  /** 8 bytes that tell each unit of the data from others: rising, each once. */
  readonly marks: BigUint64Array;
  /** The same of each record's content, by which data are known whatever counts as a unit; `marks` unless given. */
  readonly contents?: BigUint64Array;
  /** For each of `marks`, the mark that 0.6.0 and earlier gave the unit, which they read without a part of its prompt. */
  readonly aliases?: BigUint64Array | undefined;
  /** Where the data were read from. Spending on earlier data of these paths or of `own` counts, unless `declare` says otherwise. */
  readonly paths?: readonly string[] | undefined;
}

export interface StepPlan {
  /** How likely a step draws a unit. */
  readonly rate: number;
  /** So many steps are planned: the noise is chosen for them. */
  readonly steps: number;
  /** If the data's last steps had this rate, it stays, and so does their noise. */
  readonly keptRate?: number;
}

/** With a plan that does not depend on the data. */
export interface BudgetInit extends BudgetData, StepPlan {}

/** With a plan that depends on the number of units: it gets one noisy count, which is charged with the first steps. */
export interface CountedBudgetInit extends BudgetData {
  plan(count: number): StepPlan;
}

export interface Budget {
  /** How likely a step draws a unit. */
  readonly rate: number;
  /** What `plan` got. */
  readonly count: number | undefined;
  /** Standard deviation of a step's noise, in clipping norms. */
  readonly noise: number;
  /**
   * Marks of units that other data have, too, which are not these but for a few records. Their budget is that of the others,
   * so no step here may draw them.
   */
  readonly leftOut: BigUint64Array;
  /** ε of all that was charged so far, by whomever. */
  readonly spent: number;
  /** How many more steps may be charged. */
  readonly stepsLeft: number;
  /** The files that each charge opens. */
  readonly files?: readonly string[];
  /**
   * Keeps that so many steps are given away; durable when it returns. Throws `BudgetError` `budget-spent` where the
   * guarantee would not hold any more, `other-unit` where somebody has begun to count otherwise: then nothing that they
   * made may leave.
   */
  charge(steps: number): void;
  /** As `charge`, but once for each name, by whichever peer. Returns false if it was charged before. */
  chargeOnce?(name: string, steps: number): boolean;
}
