import type { Model } from '@murmuration/graph';

/** A file's operators with their counts and what gradients they have, the most frequent first. */
export async function operatorRows(model: Model) {
  const { operatorSupport, allNodes } = await import('@murmuration/graph');
  const counts = new Map<string, { operator: string; domain: string; count: number }>();
  for (const { operator, domain } of allNodes(model)) {
    const key = `${domain}:${operator}`;
    const row = counts.get(key) ?? { operator, domain, count: 0 };
    counts.set(key, { ...row, count: row.count + 1 });
  }
  return [...counts.values()]
    .map((row) => ({ ...row, support: operatorSupport(row) }))
    .toSorted((left, right) => right.count - left.count || (left.operator < right.operator ? -1 : 1));
}
