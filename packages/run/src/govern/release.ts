import { type Cid, type PeerId, type RunConfig, runDigest } from '@murmuration/base';
import {
  type AgreedResults,
  areNear,
  type EvaluatedState,
  nameResults,
  type ReleasedState,
  type ReleasedStates,
  type ReleaseTerms,
  readLedgerEntry,
  releaseTextBytesMax,
  signRelease,
} from '@murmuration/protocol';
import { readStore, type Store } from '@murmuration/store';
import type { ReleasedRound } from '../audit/evaluations-of.ts';
import { resultInWords } from '../audit/result-in-words.ts';
import { badOption, notFounder, RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';

/** The options of `release`. */
export interface ReleaseOptions {
  /** A founder's data directory; its peer may be running, and broadcasts the change. */
  readonly directory: string;
  /** An evaluated round; by default the latest one or, with `withdraw`, the latest that this founder released. */
  readonly round?: number | undefined;
  /** The founder's review of results beyond a limit; required to release despite them. */
  readonly reviewed?: string | undefined;
  /** A release note. */
  readonly note?: string | undefined;
  /** Withdraws this founder's signature. */
  readonly withdraw?: boolean | undefined;
}

/** A round's release status after `release`; the field `release` is `null` if no founder releases the round. */
export interface Release {
  readonly round: number;
  readonly release: ReleasedRound | null;
  /** Whether the data directory has the round's parameters, and so can export them. */
  readonly isKept: boolean;
}

const notEvaluated = (message: string): RunError => new RunError(message, { code: 'not-evaluated' });

/**
 * The results of a state: those that members agreed on, or, of the run's last one, what this founder's peer has measured,
 * in the words of the founder who signed before it.
 */
async function resultsFor(
  store: Store,
  run: RunConfig,
  releases: ReleasedStates,
  asked: number | undefined,
): Promise<AgreedResults> {
  const { knownEnd, knownResults, ownResults } = await import('@murmuration/peer');
  const { every } = run.evaluation as NonNullable<RunConfig['evaluation']>;
  const { agreed } = knownResults(store);
  const [newest, own, final] = [agreed.at(-1), ownResults(store), store.lastHeight() ?? 0];
  const found = agreed.find(({ height }) => height === asked);
  if (found) return found;
  if (own?.height === knownEnd(store, run).rounds && (asked ?? own.height) === own.height) {
    const others = releases.list().filter(({ height }) => height === own.height);
    return others.find(({ values }) => areNear(values, own.values)) ?? own;
  }
  if (asked === undefined && newest) return newest;
  if (asked !== undefined && asked > final)
    throw notEvaluated(`Round ${asked} is not final yet. The latest final round is ${final}.`);
  throw notEvaluated(
    newest
      ? `Round ${asked} has no agreed evaluation results. ` +
          `Members evaluate every ${every} rounds, and the latest results are for round ${newest.height}.`
      : `There are no agreed evaluation results yet. Members evaluate the shared model every ${every} rounds ` +
          'and report the results with their next contribution.',
  );
}

/** What the ledger says of the state with these results. */
function stateOf(store: Store, runId: Cid, { height, values }: AgreedResults): EvaluatedState {
  const [entry] = store.entries(height, 1);
  if (entry?.height !== height)
    throw notEvaluated(`Cannot release round ${height}: the ledger in this data directory starts after it.`);
  const { id, tensors } = readLedgerEntry(entry.bytes, runId);
  return { height, block: id, tensors, values };
}

/** While results are beyond a limit founders say that they have looked. */
async function checkHold(store: Store, run: RunConfig, { height, values }: EvaluatedState): Promise<void> {
  const { evaluationsOf } = await import('../audit/evaluations-of.ts');
  const held = evaluationsOf(store, run)?.held;
  const own = nameResults(run, values).filter(({ isBeyond }) => isBeyond);
  const [round, beyond] = own.length > 0 ? [height, own] : [held?.round, held?.beyond ?? []];
  if (beyond.length > 0)
    throw new RunError(
      `Evaluation results of round ${round} miss their limits: ${beyond.map(resultInWords).join('; ')}. ` +
        'Review the model, then record your findings with --reviewed "…"',
      { code: 'held' },
    );
}

function checkText(option: 'reviewed' | 'note', text: string): void {
  const { length } = new TextEncoder().encode(text);
  if (length > releaseTextBytesMax)
    throw badOption(`--${option} must be at most ${releaseTextBytesMax} bytes long, got ${length}.`);
}

function checkFounder({ founders, evaluation }: RunConfig, founder: PeerId, directory: string): void {
  if (!evaluation)
    throw badOption(
      'Cannot release a model: this run has no evaluation sets. ' +
        'They are chosen when a run is created: `murmur init --evaluation`',
    );
  if (!founders.includes(founder)) throw notFounder('sign or withdraw a release', directory, founder);
}

type Said = Pick<ReleaseTerms, 'height' | 'block' | 'tensors' | 'values' | 'state' | 'reviewed' | 'note'>;

/** What a founder says of an evaluated state. */
async function releaseOf(
  store: Store,
  { run, runId }: Awaited<ReturnType<typeof runOf>>,
  releases: ReleasedStates,
  options: ReleaseOptions,
): Promise<Said> {
  const [reviewed, note] = [options.reviewed?.trim() ?? '', options.note?.trim() ?? ''];
  checkText('reviewed', reviewed);
  checkText('note', note);
  const state = stateOf(store, runId, await resultsFor(store, run, releases, options.round));
  if (reviewed === '') await checkHold(store, run, state);
  return { ...state, state: 'released', reviewed, note };
}

/** What a founder said, taken back: of the newest state that it releases, unless a round is given. */
function withdrawalOf(releases: ReleasedStates, founder: PeerId, round: number | undefined): Said {
  const isOwn = ({ signers }: ReleasedState): boolean => signers.some((signer) => signer.founder === founder);
  const found = releases.list().find((one) => isOwn(one) && (round ?? one.height) === one.height);
  if (!found)
    throw badOption(`This founder has not released ${round === undefined ? 'anything' : `round ${round}`}.`);
  const { height, block, tensors, values } = found;
  return { height, block, tensors, values, state: 'withdrawn', reviewed: '', note: '' };
}

/**
 * As a founder, signs a certified round and its evaluation results as a release, or withdraws the signature. A release
 * is valid once `invitationSignatures` founders have signed. Throws `RunError` `bad-option` if the data directory is
 * not a founder's or the run has no evaluation sets, `not-evaluated`, and `held` if a result is beyond its limit and
 * `reviewed` is missing.
 */
export async function release(options: ReleaseOptions): Promise<Release> {
  const { directory, withdraw = false } = options;
  const { loadReleases, writeCommand } = await import('@murmuration/peer');
  const { evaluationsOf } = await import('../audit/evaluations-of.ts');
  return readStore(directory, async (store) => {
    const ofRun = await runOf(store);
    const { run, runId } = ofRun;
    const { identity } = store;
    const founder = identity.peer;
    checkFounder(run, founder, directory);
    const releases = loadReleases(store, run);
    const said = withdraw
      ? withdrawalOf(releases, founder, options.round)
      : await releaseOf(store, ofRun, releases, options);
    const { number = 0 } = releases.lastOf(founder, said.height) ?? {};
    const terms = { run: runDigest(runId), founder, ...said, number: Math.max(Date.now(), number + 1) };
    releases.take(signRelease(terms, (message) => identity.sign(message)));
    writeCommand(directory, 'releases', (stored = []) => {
      for (const statement of stored) releases.take(statement);
      return releases.statementsOf(founder);
    });
    const found = evaluationsOf(store, run)?.releases.find(({ round }) => round === said.height);
    return {
      round: said.height,
      release: found ?? null,
      isKept: store.evaluatedState(said.height) !== undefined,
    };
  });
}
