/** Sorted marks of records as sets. */

/** Share of the smaller data that unrelated data may have in common. */
const commonShareMax = 0.01;

/** The marks that the other set has, too, or those that it lacks. */
function select(marks: BigUint64Array, others: BigUint64Array, areShared: boolean): BigUint64Array {
  const selected = new BigUint64Array(marks.length);
  let [at, count] = [0, 0];
  for (const mark of marks) {
    while (at < others.length && (others[at] as bigint) < mark) at++;
    if ((others[at] === mark) === areShared) selected[count++] = mark;
  }
  return selected.slice(0, count);
}

export const shared = (marks: BigUint64Array, others: BigUint64Array): BigUint64Array =>
  select(marks, others, true);

export const without = (marks: BigUint64Array, others: BigUint64Array): BigUint64Array =>
  select(marks, others, false);

/**
 * Data that have more in common than a few records. A short note such as "did not attend" stands in the data of many who
 * have nothing to do with each other.
 */
export const areSameData = (marks: BigUint64Array, others: BigUint64Array): boolean =>
  shared(marks, others).length > commonShareMax * Math.min(marks.length, others.length);

export function union(marks: BigUint64Array, others: BigUint64Array): BigUint64Array {
  const rest = without(others, marks);
  const all = new BigUint64Array(marks.length + rest.length);
  all.set(marks);
  all.set(rest, marks.length);
  return all.sort();
}
