/** The finished trials in a folder, which several processes share. A lock of the operating system marks a running one. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Lock, lockFolder, StoreError } from '@murmuration/store';
import { removeTree } from '@murmuration/system';
import { appendLine, linesIn } from './journal.ts';
import type { Outcome } from './trial.ts';

export interface Entry {
  readonly key: string;
}

/** Returns nothing if the trial has failed. */
type Run<Each> = (entry: Each, scratch: string) => Promise<Outcome | undefined>;

const pollMs = 500;

const fileIn = (folder: string): string => join(folder, 'trials.jsonl');

export const outcomesIn = (folder: string): ReadonlyMap<string, Outcome> =>
  new Map(linesIn<Entry & { outcome: Outcome }>(fileIn(folder)).map(({ key, outcome }) => [key, outcome]));

function claim(place: string): Lock | undefined {
  mkdirSync(place, { recursive: true });
  try {
    return lockFolder(place);
  } catch (error) {
    if (error instanceof StoreError && error.code === 'locked') return undefined;
    throw error;
  }
}

/** Returns false while another process runs the trial. */
async function attempt<Each extends Entry>(folder: string, entry: Each, run: Run<Each>): Promise<boolean> {
  const place = join(folder, 'running', entry.key);
  const scratch = join(place, 'scratch');
  const lock = claim(place);
  if (!lock) return false;
  try {
    if (outcomesIn(folder).has(entry.key)) return true;
    removeTree(scratch);
    mkdirSync(scratch, { mode: 0o700 });
    const outcome = await run(entry, scratch);
    if (outcome) appendLine(fileIn(folder), { ...entry, outcome });
    return true;
  } finally {
    removeTree(scratch);
    lock.release();
  }
}

/** Tries each missing trial once. It waits for those of other processes, and takes them over if these die. */
export async function complete<Each extends Entry>(
  folder: string,
  entries: readonly Each[],
  run: Run<Each>,
): Promise<void> {
  const left = new Set(entries);
  for (;;) {
    for (const entry of left) if (await attempt(folder, entry, run)) left.delete(entry);
    if (left.size === 0) return;
    await sleep(pollMs);
  }
}
