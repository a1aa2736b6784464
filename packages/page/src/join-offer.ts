import { type RunConfig, tokenizerFileOf } from '@murmuration/base';
import { formatRunWord, type RunLink, type RunPicture } from '@murmuration/run';

/** How the viewers of a public dashboard can volunteer. */
export interface JoinOffer {
  /** Absent if they must ask for it. */
  readonly link?: string;
  /** Whether small data sets can become study material. The offered command then has `--no-memorize`. */
  readonly quotes: boolean;
}

/** Only a run with pools is meant for strangers. Its link is rebuilt from the parts that grant nothing. */
export function joinOffer(
  { pools, fineTuning, data }: RunConfig,
  { run, findings }: Pick<RunPicture, 'run' | 'findings'>,
  given: RunLink | undefined,
): JoinOffer | undefined {
  if (!pools || findings.some(({ kind }) => kind === 'ended')) return undefined;
  const quotes = fineTuning !== undefined && tokenizerFileOf(data)?.chat !== undefined;
  const mayBeReplaced = findings.some(({ kind }) => kind === 'amendment');
  if (!given || given.secret || run.isClosed || mayBeReplaced) return { quotes };
  const { runId, peers } = given;
  return { quotes, link: formatRunWord({ runId, peers, ...(run.id !== runId && { amended: run.id }) }) };
}
