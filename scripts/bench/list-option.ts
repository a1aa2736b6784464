/** The names in an option such as `--jobs a,b`. Throws unless all are known. */
export function listOf(flag: string, text: string, known: readonly string[]): string[] {
  const names = text === 'none' ? [] : text.split(',');
  if (names.every((name) => known.includes(name))) return names;
  throw new Error(`--${flag}: expected some of ${known}, or none, got ${text}`);
}
