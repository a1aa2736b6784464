import { unitOf } from '@murmuration/base';
import type { RegisteredVolunteer } from '@murmuration/session';
import { readStore } from '@murmuration/store';
import { runOf } from '../run-of.ts';

/** The volunteers of a host, whose peer may be running. The ledger has none of them. Throws `RunError` `no-store`. */
export async function readVolunteers(
  directory: string,
): Promise<{ readonly unit: string; readonly volunteers: readonly RegisteredVolunteer[] }> {
  const { volunteersIn } = await import('@murmuration/peer');
  return readStore(directory, async (store) => ({
    unit: unitOf((await runOf(store)).run),
    volunteers: volunteersIn(store),
  }));
}
