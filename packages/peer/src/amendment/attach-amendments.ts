import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import { Amendments } from './amendments.ts';

export function attachAmendments(peer: PeerScope): ProcessAttachment {
  const amendments = new Amendments({ ...peer, signal: peer.life.signal });
  return {
    notices: amendments.notices,
    beforeRun: () => amendments.arrive(),
    whenRunEnds: () => amendments.whenEnded(),
    onSession: () => amendments.applyHold(),
    status: () => amendments.pending && { amendment: amendments.pending },
    lingerMs: () => (amendments.isUnderWay ? Number.POSITIVE_INFINITY : 0),
    handle({ kind }) {
      if (kind === 'amendment-pending') peer.saveStatus('now');
      if (kind === 'amended') peer.saveStatus('soon');
    },
  };
}
