import { isDeepStrictEqual } from 'node:util';
import {
  type Cid,
  classNamesOf,
  type ImageResize,
  imageResizeOf,
  isMultiLabel,
  type PixelRange,
  pixelRangeOf,
  type RunConfig,
  unitOf,
} from '@murmuration/base';
import {
  hasHadPrivacy,
  knownEnd,
  type MeasuredRound,
  measuredRounds,
  type Outcome,
  outcomeOf,
  type PastChoices,
  pastChoices,
  recordedRound,
  storedChain,
} from '@murmuration/peer';
import {
  type AskedPrivacy,
  editionIdOf,
  meanLoss,
  readLedgerEntry,
  readLedgerState,
} from '@murmuration/protocol';
import { openStore, type Store } from '@murmuration/store';
import { amendmentsOf, type PastAmendment } from '../../audit/amendment-plan.ts';
import { type StateEvaluation, stateEvaluation } from '../../audit/evaluations-of.ts';
import { readLog } from '../../audit/read-log.ts';
import type { CertifiedModel, CommonModel } from '../common-model.ts';
import type { MeasuredMetrics } from './card-metrics.ts';

/** What can be said in public of a run, up to some round: its ledger has all of it, and its link's secret is not there. */
export interface RunFacts {
  readonly name: string;
  readonly runId: Cid;
  /** In a model with parts: the trunk alone, which no run of its own has trained, or with a part. */
  readonly holds?: 'trunk' | 'path';
  /** Present if the exporting peer has fine-tuned that round's model on its own data. */
  readonly personal?: true;
  /** The round after which the model was read, and how many there are in all. */
  readonly round: number;
  readonly rounds: number;
  /** Hex; `null` before the first round. */
  readonly stateRoot: string | null;
  /**
   * The first ledger round read: later than 1 if the peer began at a trusted block, and above `round` if none is
   * stored.
   */
  readonly from: number;
  /** The number of peers that contributed to these rounds. */
  readonly peers: number;
  readonly tokens: number;
  readonly unit: ReturnType<typeof unitOf>;
  /** A classifier's class names, by index. */
  readonly classes?: readonly string[] | undefined;
  readonly pixelRange?: PixelRange | undefined;
  /** Of a pretrained image model. */
  readonly resize?: ImageResize | undefined;
  /** The columns that a model of a table reads, and the one that it predicts. */
  readonly columns?: readonly { readonly name: string; readonly type: string }[];
  readonly label?: string;
  /** Present if a sample has any number of the classes. */
  readonly multiLabel?: true;
  /** The last round's mean training loss, over the peers that report one; in nats per byte for text. */
  readonly loss: number | undefined;
  /** The differential privacy guarantee that the run requires of all contributions, if any. */
  readonly privacy?: AskedPrivacy | undefined;
  /** Whether this peer has trained the model to memorize text, up to this round; absent if that is unknown. */
  readonly memorized?: boolean;
  /** Up to this round, the oldest first. */
  readonly amendments?: readonly PastAmendment[];
  /** How many sites trained with secure aggregation. */
  readonly sites?: number;
  /** Present if the head was computed from class sums. */
  readonly hasClassSums?: true;
  /** This peer's latest validation loss up to this round; absent with differential privacy or secure aggregation. */
  readonly heldOut: MeasuredRound | undefined;
  /** Of a classifier or a regression after this very round; absent too in a run that requires differential privacy. */
  readonly metrics?: readonly MeasuredMetrics[];
  /** Of a fine-tuned language model, up to this round; absent with differential privacy or secure aggregation, as `metrics`. */
  readonly outcome?: Outcome | undefined;
  /** The round's evaluation results and release status. */
  readonly evaluation?: StateEvaluation | undefined;
}

/** `undefined` unless the record settles it for this round. */
function hasMemorized(past: PastChoices, round: number): boolean | undefined {
  const had = (choice: keyof PastChoices): boolean => (past[choice] ?? Number.POSITIVE_INFINITY) <= round;
  if (had('memorize')) return true;
  return (had('no-memorize') || had('privacy')) && !had('unchosen') && !had('unknown') ? false : undefined;
}

/** What the folder's peer has measured and heard: founders may have moved the end of the run. */
function notesOf(
  store: Store,
  run: RunConfig,
  height: number,
): Pick<RunFacts, 'heldOut' | 'memorized' | 'outcome' | 'rounds' | 'evaluation'> {
  const heldOut =
    hasHadPrivacy(store) || run.sites
      ? undefined
      : measuredRounds(store).findLast(({ round }) => round <= height);
  const evaluation = stateEvaluation(store, run, height);
  const outcome =
    hasHadPrivacy(store) || run.privacy?.asked || run.sites ? undefined : outcomeOf(store, height);
  const memorized = run.data.kind === 'text' ? hasMemorized(pastChoices(store), height) : undefined;
  return {
    heldOut,
    ...(memorized !== undefined && { memorized }),
    ...(outcome && { outcome }),
    rounds: run.trusted?.earlyStopping
      ? Math.max(height, store.lastHeight() ?? 0)
      : knownEnd(store, run).rounds,
    evaluation,
  };
}

/** What outlives the pruning of the ledger and amendments: the round's own run and root, and a snapshot's totals. */
function keptFacts(store: Store, height: number, needsTotals: boolean): Partial<RunFacts> {
  const recorded = recordedRound(store, height);
  if (!recorded) return {};
  const { runId, stateRoot } = recorded;
  const past = needsTotals ? store.pastRounds().find(({ round }) => round === height) : undefined;
  if (!past?.state) return { runId, stateRoot };
  const { members, guests, tokens } = readLedgerState(past.state);
  const peers = [...members, ...guests].filter((peer) => peer.tokens > 0).length;
  return {
    runId,
    stateRoot,
    from: 1,
    peers,
    tokens,
    loss: meanLoss(readLedgerEntry(past.entry, runId).contributions),
  };
}

/** A guarantee holds for the model only if each run that has led to it required the same. */
function chainFacts(store: Store, height: number): Pick<RunFacts, 'amendments' | 'privacy'> {
  const runs = storedChain(store).filter(({ first }) => first <= height);
  const [asked, ...later] = runs.map(({ run }) => run.privacy?.asked ?? undefined);
  const holds = runs[0]?.first === 0 && later.every((other) => isDeepStrictEqual(other, asked));
  return { amendments: amendmentsOf(runs), privacy: holds ? asked : undefined };
}

/** Of the last stretch of stored rounds up to a height. */
async function totalsOf(
  directory: string,
  to: number,
  from = 1,
): Promise<Pick<RunFacts, 'from' | 'peers' | 'tokens' | 'loss'>> {
  let loss: number | undefined;
  if (from > to) return { from: to + 1, peers: 0, tokens: 0, loss };
  let first: number | undefined;
  const { peers, missingUpTo = 0 } = await readLog({
    directory,
    from,
    to,
    onRound({ height, contributions, rolledBack }) {
      first ??= height;
      if (contributions.length > 0 && !rolledBack) loss = meanLoss(contributions);
    },
  });
  if (first !== undefined && first <= missingUpTo) return totalsOf(directory, to, missingUpTo + 1);
  return {
    from: first ?? to + 1,
    peers: peers.length,
    tokens: peers.reduce((sum, peer) => sum + peer.tokens, 0),
    loss,
  };
}

/** Of another part only its offer is known. */
function offeredFacts(
  { run, runId }: Pick<CommonModel, 'run' | 'runId'>,
  offered: NonNullable<CertifiedModel['offered']>,
): RunFacts {
  const known = {
    from: 1,
    unit: 'tokens',
    loss: undefined,
    heldOut: undefined,
  } as const;
  if (offered === 'trunk')
    return {
      ...known,
      name: offered,
      // Whoever knows the trunk's own id can download all parts.
      runId: editionIdOf(run.partOf ?? runId, []),
      holds: 'trunk',
      round: 0,
      rounds: 0,
      stateRoot: null,
      peers: 0,
      tokens: 0,
    };
  const { round, stateRoot, members: peers, tokens, privacy } = offered.state;
  return {
    ...known,
    name: offered.name,
    holds: 'path',
    runId: offered.runId,
    round,
    rounds: round,
    stateRoot,
    peers,
    tokens,
    privacy,
  };
}

/** No state root, guarantee or measurement of the shared model holds for a personal one. */
export const personalFacts = ({ privacy, sites, outcome, evaluation, ...facts }: RunFacts): RunFacts => ({
  ...facts,
  personal: true,
  stateRoot: null,
  heldOut: undefined,
});

/** What a folder's ledger says up to the round of a model. */
export async function runFactsOf(
  directory: string,
  { run, runId }: Pick<CommonModel, 'run' | 'runId'>,
  { height, stateRoot, offered }: Pick<CertifiedModel, 'height' | 'stateRoot' | 'offered'>,
): Promise<RunFacts> {
  if (offered) return offeredFacts({ run, runId }, offered);
  const totals = await totalsOf(directory, height);
  using store = openStore({ directory, readOnly: true });
  return {
    name: run.name,
    runId,
    ...(run.partOf && { holds: 'path' as const }),
    round: height,
    stateRoot,
    ...totals,
    unit: unitOf(run),
    classes: classNamesOf(run.data),
    ...(isMultiLabel(run.data) && { multiLabel: true as const }),
    pixelRange: pixelRangeOf(run.data),
    resize: imageResizeOf(run.data),
    ...(run.data.kind === 'table' && {
      columns: run.data.columns.map(({ name, type }) => ({ name, type })),
      label: run.data.label.name,
    }),
    privacy: run.privacy?.asked ?? undefined,
    ...(run.follows && chainFacts(store, height)),
    ...(run.probe && { hasClassSums: true }),
    ...(run.sites && { sites: run.sites.length }),
    ...keptFacts(store, height, totals.from !== 1),
    ...notesOf(store, run, height),
  };
}
