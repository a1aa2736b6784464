import type { SentSum } from '@murmuration/store';
import { readStore } from '@murmuration/store/internal';
import type { SentReport } from './read-sent.ts';

/** How much of each kind has left, the kinds in the order of the list of all that can. */
export interface SentSums extends Pick<SentReport, 'notedSince'> {
  /** `what`: in plain English. */
  readonly kinds: readonly (SentSum & { readonly what: string })[];
}

/** Adds up all that ever left the peer of a folder, quickly also where that is much. */
export async function sumSent(directory: string): Promise<SentSums> {
  const { leavingKinds } = await import('@murmuration/peer');
  return readStore(directory, (store) => {
    const sums = store.sentSums();
    return {
      notedSince: store.sentNotedSince(),
      kinds: Object.entries(leavingKinds).flatMap(([name, { what }]) =>
        sums.filter(({ kind }) => kind === name).map((sum) => ({ ...sum, what })),
      ),
    };
  });
}
