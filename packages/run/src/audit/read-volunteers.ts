import { unitOf } from '@murmuration/base';
import type { RegisteredVolunteer } from '@murmuration/peer/internal';
import { openStore } from '@murmuration/store';
import { runOf } from '../run-of.ts';

/** The volunteers of a host, whose peer may be running. The ledger has none of them. Throws `RunError` `no-store`. */
export async function readVolunteers(
  directory: string,
): Promise<{ readonly unit: string; readonly volunteers: readonly RegisteredVolunteer[] }> {
  const { volunteersIn } = await import('@murmuration/peer/internal');
  const store = openStore({ directory, readOnly: true });
  try {
    return { unit: unitOf((await runOf(store)).run), volunteers: volunteersIn(store) };
  } finally {
    store.close();
  }
}
