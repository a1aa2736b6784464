/**
 * Founders amend a run. Each approves the same statement in turn, while training continues. The one who completes the
 * quorum signs a succession at the newest round, which the voters hold meanwhile, and
 * the peers of the others add their signatures by themselves.
 */
import { type Cid, encodeCbor, type PeerId, type RunConfig, runIdOf } from '@murmuration/base';
import {
  alreadySigned,
  forkAt,
  noteAmendment,
  ownAmendment,
  signSuccession,
  stagedPath,
  stageRound,
  storedSuccessions,
} from '@murmuration/peer';
import {
  type Amendment,
  differencesOf,
  type Fork,
  genesisState,
  hasQuorum,
  openersNeeded,
  signedBy,
  signersOf,
  successorOf,
  whyUnamendable,
} from '@murmuration/protocol';
import { matchingSuccessor } from '@murmuration/session';
import { readStore, type Store } from '@murmuration/store';
import { removeFile } from '@murmuration/system';
import { toString as toText } from 'uint8arrays/to-string';
import type { AmendmentPlan } from '../audit/amendment-plan.ts';
import { badOption, notFounder, RunError } from '../errors.ts';
import { noteSuccessor, openSpare } from '../govern/spare-key.ts';
import { linkOf } from '../join/current-link.ts';
import { formatRunWord } from '../join/link-word.ts';
import { runOf } from '../run-of.ts';
import { unmetWish } from './amended-inner.ts';
import { type AmendmentWish, newAmendment, readAmendment } from './draft-amendment.ts';
import { type Head, isRunning, newestFork, withHeldHead } from './held-head.ts';
import { reviewOf } from './review.ts';

/** The options of `amend`. */
export interface AmendOptions extends AmendmentWish {
  /** A founder's data directory. The peer may be running. */
  readonly directory: string;
  /** Another founder's signed amendment to countersign, instead of new changes. */
  readonly statement?: string;
  /** Files of spare keys that complete the quorum. */
  readonly spares?: readonly string[];
  /** Called before signing; `false` cancels. */
  confirm(plan: AmendmentPlan): Promise<boolean>;
}

/** An amendment with the signatures collected so far. */
export interface SignedAmendment extends AmendmentPlan {
  /** For the next founder. It contains the new secret. */
  readonly statement: string;
  readonly signed: readonly PeerId[];
  readonly needed: number;
  /** Once enough have signed: the successor's id, and its link if no other founder's peer must sign. */
  readonly successor?: { readonly runId: Cid; readonly link?: string };
}

function checkFounder(store: Store, run: RunConfig, runId: Cid): void {
  const { directory, identity } = store;
  const reason = whyUnamendable(run);
  if (reason) throw badOption(`Cannot amend this run: ${reason}. Create a new run.`);
  if (!run.founders.includes(identity.peer)) throw notFounder('amend a run', directory, identity.peer);
  const { signed } = ownAmendment(directory, runId);
  if (signed) throw alreadySigned(signed);
  if (storedSuccessions(store).some((each) => each.run === runId && hasQuorum(each, run)))
    throw badOption(
      'The other founders have already amended this run. Let this peer follow first: see `murmur status`.',
    );
  if (store.isRestored)
    throw badOption(
      `${directory} is a copy or a restored backup, and may lack a later amendment. Start its peer and let it catch up first.`,
    );
}

function successorAt(run: RunConfig, amendment: Amendment, fork: Fork): RunConfig {
  const { height } = fork.block;
  const successor = successorOf({ run, runId: amendment.run }, amendment, fork);
  const fixed = differencesOf(run, successor).find(({ follow }) => follow === 'never');
  if (fixed) throw badOption(`An amendment cannot change ${fixed.setting}. Create a new run.`);
  if ((genesisState(successor).end ?? successor).rounds < height + 2)
    throw badOption(
      `No round would be left to train after round ${height}. Pass --rounds ${height + 2} or more.`,
    );
  return successor;
}

async function approve(
  store: Store,
  run: RunConfig,
  draft: Amendment,
  { spares: files = [], confirm, ...wish }: AmendOptions,
): Promise<SignedAmendment> {
  const spares = files.map(openSpare);
  const stranger = spares.find(({ peer }) => !run.spares?.includes(peer));
  if (stranger)
    throw badOption(`${stranger.peer} is not a spare key of this run. Omit --spare, or pass another file.`);
  const approved = signedBy('amendment', draft, [store.identity, ...spares]);
  if (approved.secret && approved.excluded.includes(store.identity.peer))
    throw badOption(
      'A founder that signs its own removal would know the new secret. Remove it first, and pass --new-secret to a second amendment.',
    );
  const isComplete = hasQuorum(approved, run);
  if (spares.length > 0 && !isComplete)
    throw badOption('Spare keys sign last. Omit --spare until they complete the quorum.');
  const warning = unmetWish(draft.settings, wish);
  const review = async (head: Head): Promise<AmendmentPlan> => ({
    ...reviewOf(store, run, successorAt(run, approved, head), head.block.height),
    ...(warning && { warning }),
    ...(head.unconfirmed.length > 0 && { unconfirmed: head.unconfirmed }),
  });
  // Only a roll-back's review depends on the newest round, and a stopped peer is refused before it.
  const plan = await (approved.back || !isRunning(store)
    ? withHeldHead(store, run, approved, review)
    : review({ ...newestFork(store, run, approved.run), unconfirmed: [] }));
  if (!(await confirm(plan))) throw new RunError('Nothing was signed.', { code: 'not-confirmed' });
  const facts = {
    statement: toText(encodeCbor(approved), 'base64url'),
    signed: signersOf(approved),
    needed: openersNeeded(run),
  };
  // A second succession would split the signatures: this founder's peer signs the first one.
  const isSigned =
    hasQuorum(draft, run) ||
    storedSuccessions(store).some((each) =>
      matchingSuccessor((...at) => forkAt(store, ...at), { run, runId: draft.run }, approved, each),
    );
  if (!isComplete || isSigned) {
    noteAmendment(store.directory, { run: approved.run, approved });
    return { ...plan, ...facts };
  }
  // Training has continued during the review.
  return withHeldHead(store, run, approved, async (head) => {
    const successor = successorAt(run, approved, head);
    const [runId, final] = [runIdOf(successor), await review(head)];
    if (!approved.back) await stageRound(store, final.round - 1);
    const link = formatRunWord({
      ...(await linkOf(store)),
      amended: runId,
      ...(approved.secret && { secret: approved.secret }),
    });
    checkFounder(store, run, approved.run);
    if (!approved.back && (store.lastHeight() ?? 0) !== head.block.height)
      throw badOption(
        `Nothing was signed: round ${final.round} was certified meanwhile, and would be lost. Try again, and update the voters' murmur if it recurs.`,
      );
    for (const file of files) noteSuccessor(file, approved.run, store.identity.peer);
    signSuccession(store, approved, successor, spares);
    return { ...final, ...facts, successor: { runId, ...(1 + spares.length >= facts.needed && { link }) } };
  });
}

export async function amend(options: AmendOptions): Promise<SignedAmendment> {
  const { directory, statement, spares: _, confirm: __, ...given } = options;
  const wish: AmendmentWish = Object.fromEntries(
    Object.entries(given).filter(([, value]) => value !== undefined),
  );
  if (statement !== undefined && Object.keys(wish).length > 0)
    throw badOption("Cannot change another founder's amendment. Pass either the statement or changes.");
  return readStore(directory, async (store) => {
    const { run, runId } = await runOf(store);
    checkFounder(store, run, runId);
    const draft = await (statement === undefined
      ? newAmendment(store, run, wish)
      : readAmendment(store, run, statement));
    return await approve(store, run, draft, options).catch((error: unknown) => {
      if (draft.back && !ownAmendment(directory, runId).approved)
        removeFile(stagedPath(store, draft.back.round));
      throw error;
    });
  });
}
