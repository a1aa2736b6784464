import { readStore, type SentSum } from '@murmuration/store';
import type { SentReport } from './read-sent.ts';

/** The totals of the egress log by message kind, in the order of `leavingKinds`. */
export interface SentSums extends Pick<SentReport, 'notedSince'> {
  /** `what`: in plain English. */
  readonly kinds: readonly (SentSum & { readonly what: string })[];
}

/** Returns the totals of a peer's egress log by message kind; fast even for a large log. */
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
