/** Sorts numbers of 64 bits where they lie, and gives each of them once. */
export function risingOnce(numbers: BigUint64Array): BigUint64Array {
  numbers.sort();
  let count = 0;
  for (const number of numbers) if (count === 0 || numbers[count - 1] !== number) numbers[count++] = number;
  return count === numbers.length ? numbers : numbers.slice(0, count);
}
