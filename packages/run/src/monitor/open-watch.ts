import type { RunWatch } from './watch-run.ts';

/**
 * Opens the folder of a peer to look into. Throws `RunError` `no-store` for a folder without a run. What it takes to look is
 * loaded then: most commands do not.
 */
export async function watchRun(directory: string): Promise<RunWatch> {
  const { openWatch } = await import('./watch-run.ts');
  return openWatch(directory);
}
