import type { StudyFiles } from '@murmuration/datasets';
import type { Turn } from '@murmuration/tokenizer';

/** A passage with its titles and, in a FAQ, its question; or a conversation. */
export type ListedPassage = { readonly path: string } & (
  | { readonly titles: readonly string[]; readonly question?: string; readonly text: string }
  | { readonly turns: readonly Turn[] }
);

export interface ListedPassages {
  readonly passages: readonly ListedPassage[];
  /** Files beyond the size limit of study material. The first may be listed in part. */
  readonly unlisted: readonly string[];
}

export async function listPassages(
  paths: readonly string[],
  settings: Omit<StudyFiles, 'paths'>,
): Promise<ListedPassages> {
  const { readItems } = await import('@murmuration/datasets');
  const { files, unread } = await readItems({ ...settings, paths });
  const passages = files.flatMap(({ path, items }) =>
    items.map((item): ListedPassage => {
      if ('turns' in item) return { path, turns: item.turns };
      const { titles, question, text } = item;
      return { path, titles, ...(question && { question }), text };
    }),
  );
  return { passages, unlisted: unread };
}
