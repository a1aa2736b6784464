/** How records are grouped into privacy units. The numbers are exact, so they are for the owner of the data alone. */
export interface UnitCount {
  /** All that have a unit, held-out ones included. */
  readonly records: number;
  readonly units: number;
  /** Records of the largest unit. */
  readonly largest: number;
  /** Whether some record names its unit in a field. */
  readonly isByField: boolean;
  /** Whether some identifier is a number of 16 to 20 digits, of which the first 15 count. */
  readonly hasLongNumbers: boolean;
}

/** `marks` has the hash of each record's unit, and is sorted in place. */
export function countUnits(marks: BigUint64Array): Pick<UnitCount, 'records' | 'units' | 'largest'> {
  marks.sort();
  let [units, largest, begin] = [0, 0, 0];
  for (let end = 1; end <= marks.length; end++) {
    if (marks[end] === marks[begin]) continue;
    units++;
    largest = Math.max(largest, end - begin);
    begin = end;
  }
  return { records: marks.length, units, largest };
}
