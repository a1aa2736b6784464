/** Keeps and forwards requests not to be replayed, and signs this peer's own. `absenceOf` obeys them. */
import { type Cid, type PeerId, runDigest } from '@murmuration/base';
import {
  isWithdrawalAuthentic,
  parseWithdrawal,
  type RosterView,
  signWithdrawal,
  type Withdrawal,
} from '@murmuration/protocol';
import { verifySignature } from '@murmuration/store';
import { StatementTable } from '../connecting/statement-table.ts';
import {
  choiceOf,
  isStricter,
  pastChoices,
  recordChoices,
  recordWithdrawal,
} from '../memorizing/past-choices.ts';
import { loadWithdrawals, saveWithdrawals, withdrawnPeers } from '../memorizing/stored-withdrawals.ts';
import { formerVolunteersOf, volunteersIn } from '../pool/pool-ports.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';

/** Nobody between two sessions, since an incomplete list would let one contributor displace another. */
function contributorsOf({ store, session }: PeerScope): readonly PeerId[] {
  const { view, loop } = session() ?? {};
  const roster = (view as RosterView | undefined)?.roster;
  if (!roster) return [];
  const volunteers = volunteersIn(store).filter(({ merged }) => merged);
  return [...roster.members, ...roster.guests, ...volunteers, ...formerVolunteersOf(loop)].map(
    ({ peer }) => peer,
  );
}

export function attachWithdrawals(runId: Cid, scope: PeerScope): ProcessAttachment {
  const { config, store, onEvent } = scope;
  const [run, self] = [runDigest(runId), store.identity.peer];
  let saved = loadWithdrawals(store);
  // This peer's own is reported at every start.
  let reported = new Set(withdrawnPeers(store).filter((peer) => peer !== self));
  const table: StatementTable<Withdrawal> = new StatementTable(
    {
      stored: saved,
      parse: parseWithdrawal,
      isNews: (_, known) => !known,
      isAuthentic: (statement) => isWithdrawalAuthentic(statement, run, verifySignature),
      save(statements) {
        saveWithdrawals(store, statements);
        saved = statements;
        // After a restore, other peers may return it.
        if (table.get(self)) recordWithdrawal(store);
        const news = table.peers().filter((peer) => !reported.has(peer));
        reported = new Set(table.peers());
        for (const peer of news) onEvent({ kind: 'replay-withdrawn', peer, isOwn: peer === self });
      },
    },
    { ...scope, participants: () => contributorsOf(scope) },
  );

  function look(): void {
    if (!table.get(self) && 'withdrawn' in pastChoices(store)) table.put(signWithdrawal(run, store.identity));
    table.look();
  }

  /** The next step must obey. Requests are final, so the table's size also bounds these writes. */
  function take(from: PeerId, notices: readonly Uint8Array[]): boolean {
    const isValid = table.take(from, notices);
    table.save();
    return isValid;
  }

  return {
    // Only saved ones are sent, so a peer that receives its own knows that it survives a crash there.
    notices: { list: () => saved, take },
    look,
    status: () => table.get(self) && { isWithdrawn: true },
    handle(event) {
      if (scope.settings()?.data.kind !== 'text') return;
      if (event.kind === 'contributed') recordChoices(store, { [choiceOf(config, store)]: event.round });
      // The request is final, so a start that is refused makes none.
      if (event.kind === 'opened' && !event.isReading && isStricter(config, pastChoices(store)))
        recordWithdrawal(store);
    },
  };
}
