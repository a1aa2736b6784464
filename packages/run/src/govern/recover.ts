/**
 * Founders reopen a run that has lost its quorum. The first makes an opening at its newest certified round and says who
 * goes on; each further founder or spare key signs it; a founder completes it, whose peer tells the others.
 */

import { type Cid, type PeerId, publicKeyOf, type RunConfig } from '@murmuration/base';
import {
  areSignaturesGood,
  createOpening,
  createReplica,
  genesisBlockId,
  mayRegainSeat,
  type Opening,
  openersNeeded,
  openersOf,
  parseOpening,
  type ReplicaView,
  readLedgerEntry,
  rivalVoters,
  signaturesMissing,
} from '@murmuration/protocol';
import { hashBytes, openStore, type Store, verifySignature } from '@murmuration/store';
import { fromString } from 'uint8arrays/from-string';
import { toString as toText } from 'uint8arrays/to-string';
import { badOption, notFounder, RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';
import { saveOpening } from './signed-opening.ts';
import { checkOnce, founderIn, signBy } from './signer.ts';
import { openSpare } from './spare-key.ts';

/** The options of `recover`. */
export interface RecoverOptions {
  /** A founder's data directory; its peer must be stopped. */
  readonly directory: string;
  /** Another founder's recovery statement to countersign; by default a new one is created. */
  readonly opening?: string;
  /**
   * The members that a new statement keeps; by default all, or only the signer if one of two members uses a spare key.
   */
  readonly listed?: readonly string[];
  /** Files of spare keys that sign, too. */
  readonly spares?: readonly string[];
  /** Called before signing; `false` cancels. */
  confirm(plan: RecoveryPlan): Promise<boolean>;
}

/** The effects of a recovery statement, for confirmation before signing. */
export interface RecoveryPlan {
  readonly round: number;
  readonly listed: readonly PeerId[];
  /** Members who would be guests. */
  readonly dropped: readonly PeerId[];
  /** How many founders and spare keys must sign, and who has. */
  readonly needed: number;
  /** How many spare keys the run has. */
  readonly spares: number;
  /** Files of spare keys that others on this machine can read. */
  readonly exposed: readonly string[];
  readonly signed: readonly PeerId[];
  /** The round of a signer's earlier recovery statement, which the run has since passed. */
  readonly overtaken: number | undefined;
}

/** A signed recovery statement, and whether it has enough signatures. */
export interface Recovery extends RecoveryPlan {
  readonly opening: string;
  readonly isComplete: boolean;
}

/**
 * As a founder, signs a recovery statement that reopens a run after it has lost its quorum. Throws `RunError`
 * `bad-option`, `bad-file`, `other-run`, `not-confirmed`.
 */
export async function recover(options: RecoverOptions): Promise<Recovery> {
  const { directory } = options;
  // A folder that is not there stays so.
  openStore({ directory, readOnly: true }).close();
  using store = openStore({ directory });
  const { run, runId } = await runOf(store);
  const { peer } = store.identity;
  if (!run.founders.includes(peer)) throw notFounder('recover a run', directory, peer);
  // A folder that was put back votes by a new key, and a new opening is how the others learn it at once.
  if (options.opening === undefined && store.isRestored) store.renewVoteKey();
  const view = await viewOf(store, run, runId);
  const spares = (options.spares ?? []).map(openSpare);
  const signers = [founderIn(store), ...spares];
  const isAlone = spares.length > 0 && view.members.length === 2 && view.members.includes(peer);
  const listed = options.listed ?? (isAlone ? [peer] : view.members);
  const unsigned = options.opening ? readOpening(options.opening) : newOpening(runId, view, listed);
  const opening = parseOpening(unsigned);
  checkPlace(run, view, opening);
  const signing = [...new Set([...opening.signatures, ...signers].map((signer) => signer.peer))];
  checkSigners(run, opening, signing);
  checkRivals(run, view, opening, signing);
  const overtaken = signers
    .map((signer) => checkOnce(signer, opening, { signing, isOnChain: hasFork(store, runId) })?.height)
    .find((height) => height !== undefined);
  const plan: RecoveryPlan = {
    round: opening.height,
    listed: opening.listed,
    dropped: view.members.filter((member) => !opening.listed.includes(member)),
    needed: openersNeeded(run),
    spares: run.spares?.length ?? 0,
    signed: opening.signatures.map((entry) => entry.peer),
    overtaken,
    exposed: (options.spares ?? []).filter((_, index) => spares[index]?.isExposed),
  };
  if (!(await options.confirm(plan))) throw new RunError('Nothing was signed.', { code: 'not-confirmed' });
  const signed = signers.reduce((bytes, signer) => signBy(signer, bytes), unsigned);
  const isComplete = signaturesMissing(parseOpening(signed), run) === 0;
  if (isComplete) saveOpening(store, signed);
  return {
    ...plan,
    signed: parseOpening(signed).signatures.map((entry) => entry.peer),
    opening: toText(signed, 'base64url'),
    isComplete,
  };
}

/** The ledger's end, as a replica reads it. */
async function viewOf(store: Store, run: RunConfig, runId: Cid): Promise<ReplicaView> {
  const { restartOf } = await import('@murmuration/peer');
  const [last] = store.entries(store.lastHeight() ?? 0, 1);
  const applied = last && { block: readLedgerEntry(last.bytes, runId).id, height: last.height };
  const { base, height } = restartOf(store, { run, runId }, { applied });
  const ledger = [...store.everyEntry(height + 1)];
  const replica = createReplica(
    { run, runId, self: store.identity.peer, role: 'observer', wallMs: 0, ...(base && { base }) },
    {
      hash: hashBytes,
      sign: (bytes) => store.identity.sign(bytes),
      verify: verifySignature,
      voteKey: store.voteKey,
    },
  );
  const records = store.records().filter(({ key }) => key === 'reopened' || key.startsWith('rekey/'));
  replica.handle({ kind: 'start', records, ledger, applied }, 0);
  return replica.view;
}

function newOpening(runId: Cid, { final, opens, rekeys }: ReplicaView, listed: readonly string[]) {
  for (const peer of listed) publicKeyOf(peer);
  return createOpening({
    runId,
    ...opens,
    fork: final.block,
    height: final.height,
    attempt: 0,
    listed: listed as readonly PeerId[],
    rekeys,
    authority: 'founders',
  });
}

/** Reads what `recover` printed. Throws `RunError` `bad-option`. */
export function readOpening(text: string): Uint8Array {
  try {
    const bytes = fromString(text, 'base64url');
    parseOpening(bytes);
    return bytes;
  } catch (cause) {
    throw new RunError(
      `Cannot read the recovery statement (${(cause as Error).message}). ` +
        "Copy it exactly as the other founder's `murmur recover` printed it.",
      { code: 'bad-option' },
      { cause },
    );
  }
}

/** A founder signs only what goes on from what it knows to be final. */
function checkPlace(run: RunConfig, { final, opens, members }: ReplicaView, opening: Opening): void {
  if (opening.authority !== 'founders')
    throw badOption('Cannot sign the recovery statement: it was made by surviving members, not by founders.');
  if (opening.fork !== final.block || opening.opened !== opens.opened)
    throw new RunError(
      `The recovery statement continues from round ${opening.height} (${opening.fork}), but this peer's latest certified round is ${final.height} (${final.block}). ${
        opening.height > final.height
          ? 'Start this peer and let it catch up first.'
          : 'The run has advanced since. Create a new recovery statement.'
      }`,
      { code: 'other-run', expected: final.block, got: opening.fork },
    );
  const stranger = opening.listed.find((peer) => !members.includes(peer) && !mayRegainSeat(run, peer));
  if (stranger)
    throw new RunError(`Cannot keep ${stranger}: it is not a member of the run.`, {
      code: 'bad-option',
      stranger,
    });
}

/** Only founders and spare keys of this run count. */
function checkSigners(run: RunConfig, opening: Opening, signing: readonly PeerId[]): void {
  const stranger = signing.find((peer) => !openersOf(run).includes(peer));
  if (stranger)
    throw new RunError(
      `${stranger} is not a spare key of this run. ${
        run.spares ? `Use ${run.spares.join(' or ')}.` : 'The run was created without one.'
      }`,
      { code: 'bad-option', stranger },
    );
  if (!areSignaturesGood(opening, verifySignature))
    throw badOption('The recovery statement has an invalid signature. Ask for it again.');
}

/** R414: Nobody signs what could become a second history. Founders who go on can still sign. */
function checkRivals(
  run: RunConfig,
  { voters }: ReplicaView,
  { listed }: Opening,
  signing: readonly PeerId[],
): void {
  const isEnough = signing.length >= openersNeeded(run);
  const willing = isEnough ? signing : [...signing, ...listed.filter((peer) => run.founders.includes(peer))];
  const rivals = rivalVoters(run, voters, willing);
  if (rivals.length > 0)
    throw new RunError(
      `Cannot recover the run: ${rivals.join(', ')} could continue without this recovery statement, which ` +
        'would fork the ledger. Bring one of them back online, or create a new run from the latest model.',
      { code: 'bad-option', rivals },
    );
}

/** Whether this founder's ledger has the block that an opening goes on from. */
const hasFork =
  (store: Store, runId: Cid) =>
  ({ fork, height }: Opening): boolean => {
    const [entry] = store.entries(height, 1);
    return (
      fork === genesisBlockId(runId) ||
      (entry?.height === height && readLedgerEntry(entry.bytes, runId).id === fork)
    );
  };
