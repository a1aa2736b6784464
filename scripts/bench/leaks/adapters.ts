/** Setting `adapters`: one peer teaches an open model its notes, by small adapters. Who is in them, and which secrets? */

import { createAdapterRun } from './adapter-run.ts';
import type { Finding, SettingInit } from './finding.ts';
import { attackNotesOf } from './notes.ts';

const sizes = {
  full: { count: 40, rounds: 40, every: 20, guesses: 64 },
  quick: { count: 8, rounds: 2, every: 2, guesses: 4 },
} as const;

export async function attackAdapters(init: SettingInit): Promise<Finding[]> {
  const plan = sizes[init.size];
  const created = await createAdapterRun({ peers: 1, rounds: plan.rounds, context: 32, samples: 4 });
  return attackNotesOf(created, plan, init);
}
