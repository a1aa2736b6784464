/**
 * A round needs a delta, so a run whose privacy budgets end early never reaches its last round. Peers then tell their
 * neighbors who cannot train, and finish as in a converged run. Sites announce it in their sums, where one is enough.
 * A peer that has stopped at recitation counts as spent.
 */

import { type Cid, encodeCbor, type PeerId } from '@murmuration/base';
import * as z from 'zod';
import { fieldsOf } from '../connecting/read-notices.ts';
import { idlePeersMax, quietRunMs } from '../defaults.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { isSpent } from '../limits/peer-limits.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';

const peers = z.array(z.string().transform((peer) => peer as PeerId)).max(idlePeersMax);
const noticeSchema = z.object({ budgets: z.string(), spent: peers, observers: peers });
type Idle = Omit<z.infer<typeof noticeSchema>, 'budgets'>;

function idleIn(notice: Uint8Array, runId: Cid): readonly Idle[] {
  const { data } = noticeSchema.safeParse(fieldsOf(notice));
  return data?.budgets === runId ? [data] : [];
}

export const attachBudgets = (peer: PeerScope): ProcessAttachment => ({
  onRun({ run, runId, network }) {
    const self = peer.store.identity.peer;
    /** The last notice of each neighbor, also after it has exited. */
    const told = new Map<PeerId, Idle>();
    let notices: readonly Uint8Array[] = [];
    let budgets: PeerStatus['budgets'];
    let busyMs = peer.clock.now();
    const isOver = (): boolean => budgets?.awaited.length === 0;

    /** Only what peers say of themselves is passed on, so that nothing stale circulates. */
    function announce(isNews: boolean): void {
      const named = (kind: keyof Idle): readonly PeerId[] =>
        [...told].flatMap(([one, idle]) => (idle[kind].includes(one) ? [one] : [])).slice(0, idlePeersMax);
      const before = notices;
      notices = isNews
        ? [encodeCbor({ budgets: runId, spent: named('spent'), observers: named('observers') })]
        : [];
      if (before.join() === notices.join()) return;
      for (const other of network.connected()) network.exchangeNotices(other).catch(() => undefined);
    }

    function survey({ trains, rests }: PeerStatus): NonNullable<PeerStatus['budgets']> {
      const { members = [], guests = [] } = peer.view() ?? {};
      const others = run.trusted ? [self, ...guests.map((guest) => guest.peer), ...network.connected()] : [];
      const counted = [...new Set([...members, ...others])].sort();
      told.set(self, {
        spent: isSpent(rests) ? [self] : [],
        observers: trains ? [] : [self],
      });
      const is = (kind: keyof Idle, one: PeerId): boolean =>
        (told.has(one) || !run.trusted ? [one] : members).some((source) =>
          told.get(source)?.[kind].includes(one),
        );
      const spent = counted.filter((one) => is('spent', one));
      announce(spent.length > 0);
      return { spent, awaited: counted.filter((one) => !is('spent', one) && !is('observers', one)) };
    }

    function forget(absent: PeerId): void {
      const { members = [], guests = [] } = peer.view() ?? {};
      const isKnown = members.includes(absent) || guests.some((guest) => guest.peer === absent);
      if (!isKnown || !told.get(absent)?.spent.length) told.delete(absent);
    }

    function look(status: PeerStatus): void {
      // Volunteers and visitors send notices, too, and no event reports that they have left.
      const present = new Set([self, ...network.connected()]);
      for (const sender of told.keys()) if (!present.has(sender)) forget(sender);
      const { phase, round, head, wait, secure, trusted, trains } = status;
      const awaitsJoiners = trusted?.peersMissing && !trains && !run.sites;
      if (phase !== 'running' || head > round || wait?.deltas || awaitsJoiners) busyMs = peer.clock.now();
      // The owner gets the final figures with the event.
      if (status.rests?.reason === 'recites' && peer.session()?.is('measuringFinal')) return;
      const isQuiet = peer.clock.now() - busyMs >= quietRunMs;
      const found = isQuiet && (run.sites ? { spent: secure?.spent ?? [], awaited: [] } : survey(status));
      const wasOver = isOver();
      budgets = found && found.spent.length > 0 && !peer.view()?.converged ? found : undefined;
      if (budgets && isOver() && !wasOver)
        peer.onEvent({ kind: 'budgets-spent', round, peers: budgets.spent });
    }

    return {
      notices: {
        list: () => notices,
        take(from, received) {
          const [idle = { spent: [], observers: [] }] = received.flatMap((notice) => idleIn(notice, runId));
          told.set(from, idle);
          return true;
        },
      },
      status: () => budgets && { budgets },
      isOver,
      handle(event) {
        if (event.kind === 'status') look(event.status);
        if (event.kind === 'certified') busyMs = peer.clock.now();
        if (event.kind === 'disconnected') forget(event.peer);
      },
    };
  },
});
