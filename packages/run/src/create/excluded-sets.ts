import { existsSync } from 'node:fs';
import { badOption } from '../errors.ts';
import type { Request } from './request.ts';

/** An evaluation set is sent whole to all peers. Throws `RunError` `bad-option` if it has an excluded file. */
export async function checkExcludedSets({
  evaluation = [],
  exclude,
}: Pick<Request, 'evaluation' | 'exclude'>): Promise<void> {
  if (!exclude) return;
  const { findTexts } = await import('@murmuration/documents');
  const paths = evaluation.map(({ path }) => path).filter(existsSync);
  const { left } = findTexts(paths, { exclude, isEvaluationSet: true });
  const file = left.find(({ code }) => code === 'excluded');
  if (file)
    throw badOption(
      `Cannot use --evaluation: all peers get the whole set, but ${file.path} is ${file.reason}. Pass a set without it.`,
    );
}
