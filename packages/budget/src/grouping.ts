import type { BudgetData } from './budget.ts';
import { BudgetError } from './errors.ts';
import type { Spending } from './spendings.ts';

/** What a charge records of how the data are grouped. */
export const groupingOf = ({ largestGroup }: BudgetData): Pick<Spending, 'isGrouped'> =>
  largestGroup === undefined ? {} : { isGrouped: true };

/** An ε for each record does not bound a group of records. Throws `BudgetError` `other-unit`. */
export function expectSameGrouping(
  { guarantee: { unit }, largestGroup = 1 }: BudgetData,
  spendings: readonly Spending[],
): void {
  if (largestGroup <= 1 || spendings.every(({ isGrouped, count }) => isGrouped || count !== undefined))
    return;
  throw new BudgetError(
    `Cannot charge the privacy budget of these data: column "${unit}" groups up to ${largestGroup} records, ` +
      'but earlier steps were charged per record (murmur 0.5.0 ignored that column), so the recorded ε does ' +
      'not hold for a group. To continue with a per-record guarantee only, rename the column.',
    { code: 'other-unit', unit, wanted: unit },
  );
}
