import { isStatisticsOnly, type RunConfig, tokenizerFileOf } from '@murmuration/base';
import { formatRunWord, type RunLink, type RunPicture } from '@murmuration/run';

/** How the viewers of a public dashboard can volunteer. */
export interface JoinOffer {
  /** Absent if they must ask for it. */
  readonly link?: string;
  /** Whether small data sets can become study material. The offered command then has `--no-memorize`. */
  readonly quotes: boolean;
}

/** What kind of run a public dashboard shows. It names no column or class. */
export interface RunProfile {
  readonly task: 'text' | 'chat' | 'table' | 'arrays' | 'speech' | 'statistics';
  /** Whether listed sites use secure aggregation. */
  readonly hasSites: boolean;
  /** Whether small data sets can become study material. */
  readonly quotes: boolean;
  /** The guarantee that the run requires. A closed run's lacks the unit, which can be named after a column. */
  readonly privacy?: { readonly epsilon: number; readonly delta: number; readonly unit?: string };
}

export function profileOf(config: RunConfig, isClosed: boolean): RunProfile {
  const { data, fineTuning, sites } = config;
  const asked = config.privacy?.asked;
  const isChat = data.kind === 'text' && tokenizerFileOf(data)?.chat !== undefined;
  const kind = data.kind === 'own' ? 'arrays' : data.kind;
  return {
    task: isStatisticsOnly(config) ? 'statistics' : isChat ? 'chat' : kind,
    hasSites: sites !== undefined,
    quotes: isChat && fineTuning !== undefined && !asked,
    ...(asked && { privacy: isClosed ? { epsilon: asked.epsilon, delta: asked.delta } : asked }),
  };
}

/** A run that merely lacks a secret has no defenses against whoever reads its link. */
export const takesStrangers = ({ pools, quorum, scores, sites }: RunConfig): boolean =>
  pools !== undefined || (quorum === 'byzantine' && scores?.weigh === true && !sites);

/** Only of a run that is meant for strangers. Its link is rebuilt from the parts that grant nothing. */
export function joinOffer(
  config: RunConfig,
  { run, findings }: Pick<RunPicture, 'run' | 'findings'>,
  given: RunLink | undefined,
): JoinOffer | undefined {
  if (!takesStrangers(config) || findings.some(({ kind }) => kind === 'ended')) return undefined;
  const { quotes } = profileOf(config, run.isClosed);
  const mayBeReplaced = findings.some(({ kind }) => kind === 'amendment');
  if (!given || given.secret || run.isClosed || mayBeReplaced) return { quotes };
  const { runId, peers } = given;
  return { quotes, link: formatRunWord({ runId, peers, ...(run.id !== runId && { amended: run.id }) }) };
}
