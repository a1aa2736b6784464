/** R607: A succession discards every later round, so a founder signs only at a round that the voters confirm as the newest. */
import { type Cid, type PeerId, type RunConfig, second } from '@murmuration/base';
import { forkAt, lastSurvey, noteAmendment } from '@murmuration/peer';
import { type Amendment, type Fork, quorumOf, signersOf } from '@murmuration/protocol';
import { holdLeaseMs } from '@murmuration/session';
import { processUsing, type Store } from '@murmuration/store';
import { badOption, RunError } from '../errors.ts';

/** How long connected voters have to reach the same round, and the others to connect. */
const confirmMs = 30 * second;
const connectMs = 3 * second;
const pollMs = second / 5;

export interface Head extends Fork {
  /** Empty if enough have confirmed it. */
  readonly unconfirmed: readonly PeerId[];
}

export function newestFork(store: Store, run: RunConfig, runId: Cid): Fork {
  const height = store.lastHeight() ?? 0;
  const fork = forkAt(store, { run, runId }, height);
  if (fork) return fork;
  throw new RunError(`Cannot read round ${height} of the ledger. Check it with \`murmur verify\`.`, {
    code: 'bad-ledger',
  });
}

/** Who must confirm the round besides `confirmed`. */
function lacking(
  self: PeerId,
  run: RunConfig,
  amendment: Amendment,
  { block, state: { voters, improving, end } }: Fork,
  confirmed: readonly PeerId[],
): readonly PeerId[] {
  const votes = voters.includes(self);
  // Peers exit when their run has ended or converged, but for always-on voters, which a latecomer can resume.
  if (block.height >= (end ?? run).rounds || (improving?.length === 0 && votes)) return [];
  const quorum = quorumOf(run.quorum, voters.length);
  const silent = voters.filter((voter) => !confirmed.includes(voter));
  const staying = silent.filter((voter) => !amendment.excluded.includes(voter));
  const isNewest = silent.length < quorum && voters.length - staying.length >= quorum;
  // Until the other signers' peers are online, only this founder's own vote is withheld for long.
  const signers = votes && voters.length === quorum ? [] : signersOf(amendment);
  const absent = [self, ...signers].filter(
    (peer) => run.founders.includes(peer) && !confirmed.includes(peer),
  );
  return [...new Set([...(isNewest ? [] : silent), ...absent])];
}

export const isRunning = ({ directory }: Store): boolean => processUsing(directory) !== undefined;

/** Throws `RunError` `bad-option` for an unconfirmed round, unless the amendment is a roll-back. */
function checked(store: Store, { back }: Amendment, head: Head): Head {
  if (back || head.unconfirmed.length === 0) return head;
  const { height } = head.block;
  const others = head.unconfirmed.filter((peer) => peer !== store.identity.peer).join(', ');
  const problem = isRunning(store)
    ? `Round ${height} was not confirmed as the newest by ${others || 'this peer'}, and later rounds would be lost. Try again when these peers are up to date, connected and at the same round: see \`murmur status\`.`
    : `This peer is stopped at round ${height}, and the others' later rounds would be lost. Start it, and let it connect to ${others}.`;
  throw badOption(`${problem} To discard any later rounds, pass --from-round ${height}.`);
}

/** Calls `use` with the newest round, while the voters that can be reached certify no other. Throws as `checked`. */
export async function withHeldHead<Result>(
  store: Store,
  run: RunConfig,
  amendment: Amendment,
  use: (head: Head) => Promise<Result>,
): Promise<Result> {
  const self = store.identity.peer;
  let fork = newestFork(store, run, amendment.run);
  const besides = (peers: readonly PeerId[]): readonly PeerId[] => lacking(self, run, amendment, fork, peers);
  if (!isRunning(store)) return use(checked(store, amendment, { ...fork, unconfirmed: besides([self]) }));
  const [request, startedMs] = [crypto.randomUUID(), performance.now()];
  const note = (renewedMs: number): void =>
    noteAmendment(store.directory, { run: amendment.run, hold: { request, renewedMs } });
  note(Date.now());
  const renewal = setInterval(() => {
    try {
      note(Date.now());
    } catch {
      // The signature goes into the same file, and reports the failure.
    }
  }, holdLeaseMs / 6);
  try {
    for (;;) {
      await new Promise((resolve) => setTimeout(resolve, pollMs));
      const survey = lastSurvey(store, request);
      if ((store.lastHeight() ?? 0) !== fork.block.height) fork = newestFork(store, run, amendment.run);
      const confirmed = survey?.height === fork.block.height ? survey.confirmed : [];
      const unconfirmed = besides(isRunning(store) ? confirmed : [self]);
      const waitMs = survey && besides(survey.asked).length > 0 ? connectMs : confirmMs;
      if (unconfirmed.length === 0 || performance.now() - startedMs > waitMs)
        return await use(checked(store, amendment, { ...fork, unconfirmed }));
    }
  } finally {
    clearInterval(renewal);
    note(0);
  }
}
