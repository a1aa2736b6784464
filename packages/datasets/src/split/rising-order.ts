const digits = 2 ** 16;

/** Where numbers of 64 bits stand if they rise, equal ones as they stood. Sorts by 16 bits at a time. */
export function risingOrder(numbers: BigUint64Array): Uint32Array {
  const words = new Uint16Array(numbers.buffer, numbers.byteOffset, 4 * numbers.length);
  let order = new Uint32Array(numbers.length).map((_, index) => index);
  let sorted = new Uint32Array(numbers.length);
  for (let word = 0; word < 4; word++) {
    const places = new Uint32Array(digits + 1);
    for (let at = word; at < words.length; at += 4) {
      const next = (words[at] as number) + 1;
      places[next] = (places[next] as number) + 1;
    }
    for (let digit = 1; digit < digits; digit++)
      places[digit] = (places[digit] as number) + (places[digit - 1] as number);
    for (let at = 0; at < order.length; at++) {
      const index = order[at] as number;
      const digit = words[4 * index + word] as number;
      const place = places[digit] as number;
      sorted[place] = index;
      places[digit] = place + 1;
    }
    [order, sorted] = [sorted, order];
  }
  return order;
}
