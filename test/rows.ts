/** The rows that this job runs. The runner starts `NAME.test.ts` once for each row that `NAME.rows.ts` exports. */
export function rowsOf(testUrl: string, rows: readonly string[]): readonly string[] {
  const chosen = decodeURIComponent(new URL(testUrl).hash.slice(1));
  return rows.filter((row) => chosen === '' || row === chosen);
}
