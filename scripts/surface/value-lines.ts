/** A line for each leaf of a value: its path, and what `show` makes of it. */
export function valueLines(path: string, value: unknown, show: (leaf: unknown) => string): string[] {
  const members = typeof value === 'object' && value !== null ? Object.entries(value) : [];
  if (members.length === 0) return value === undefined ? [] : [`${path}: ${show(value)}`];
  return members.flatMap(([key, member]) =>
    valueLines(Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`, member, show),
  );
}
