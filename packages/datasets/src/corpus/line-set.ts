/** Which of some lines, by their keys, have been seen: open addressing in two flat arrays, 18 bytes a line or more. */
export interface LineSet {
  /** Notes a line that stands somewhere else, if it is one of them. */
  note(key: number): void;
  isNoted(key: number): boolean;
}

const lowBits = 2 ** 21;

export function createLineSet(lines: Iterable<Float64Array>, count: number): LineSet {
  const size = 2 ** Math.ceil(Math.log2(2 * count + 2));
  const keys = new Float64Array(size).fill(-1);
  const noted = new Uint8Array(size);
  const placeOf = (key: number): number => {
    let place = ((key / lowBits) >>> 0) & (size - 1);
    while (keys[place] !== key && keys[place] !== -1) place = (place + 1) & (size - 1);
    return place;
  };
  for (const pairs of lines)
    for (let i = 0; i < pairs.length; i += 2) keys[placeOf(pairs[i] as number)] = pairs[i] as number;
  return {
    note(key) {
      const place = placeOf(key);
      if (keys[place] === key) noted[place] = 1;
    },
    isNoted: (key) => noted[placeOf(key)] === 1,
  };
}
