/** Statistics of a column's numbers that missing codes and typos do not distort. All take numbers in rising order. */

export const quantileOf = (sorted: readonly number[], share: number): number => {
  const at = share * (sorted.length - 1);
  return ((sorted[Math.floor(at)] as number) + (sorted[Math.ceil(at)] as number)) / 2;
};

const codeLike = /^-[1789]$|^-?(9+[789]|7{3,}|8{3,}|9{2,}\.9+)$|^-(77|88)$/;

/** Numbers such as −9 or 999 that lie apart from all others. */
export function suspectedCodesIn(sorted: readonly number[]): readonly number[] {
  const { codes = [], others = [] } = Object.groupBy(new Set(sorted), (value) =>
    codeLike.test(String(value)) ? 'codes' : 'others',
  );
  if (others.length < 2) return [];
  const [min, max] = [others[0] as number, others.at(-1) as number];
  return codes.filter((code) => {
    if (code === -1) return min > 0 && others.length >= 10;
    return code < 0
      ? min >= 0 || min - code > Math.max(max - min, -min)
      : code - max > Math.max(max - min, max / 2);
  });
}

/**
 * Without gross outliers, and with the outermost `few` values at most one range beyond the rest. Outliers are judged by
 * the inner 90 % beside the median: quartiles would cut off the real tail of a skewed or mostly zero column.
 */
export function withoutOutliers(sorted: readonly number[], few: number): readonly number[] {
  const median = sorted[sorted.length >> 1] as number;
  const others = sorted.filter((value) => value !== median);
  if (others.length <= 2 * few) return sorted;
  const cut = Math.ceil(others.length / 20);
  const [low, high] = [
    Math.min(median, others[cut] as number),
    Math.max(median, others.at(-1 - cut) as number),
  ];
  const spread = high - low;
  const kept = sorted.filter((value) => value >= low - 10 * spread && value <= high + 10 * spread);
  const [lower, upper] = [kept[few] as number, kept.at(-1 - few) as number];
  const [min, max] = [2 * lower - upper, 2 * upper - lower];
  return kept.map((value) => Math.max(min, Math.min(max, value)));
}

export function momentsOf(
  values: readonly number[],
): Readonly<Record<'mean' | 'deviation' | 'skewness', number>> {
  const moment = (about: number, power: number): number =>
    values.reduce((sum, value) => sum + (value - about) ** power, 0) / values.length;
  const mean = moment(0, 1);
  const deviation = Math.sqrt(moment(mean, 2));
  return { mean, deviation, skewness: moment(mean, 3) / deviation ** 3 };
}
