/**
 * `/murmuration/notice/1`: two peers tell each other the notices that every peer of the run keeps, small signed byte
 * strings that their owners judge. One length-prefixed request `{ run, notices }`, one answer `{ notices }`, or
 * `{ refused: 'other-run' }`; both canonical dag-cbor.
 */
import { type Cid, encodeCbor, type PeerId } from '@murmuration/base';
import { noticeBytesMax, noticeProtocol, noticesMax } from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import { createLog, shortName } from '../log.ts';
import { ask, decodeObject, type RunComponents } from '../streams/ask.ts';
import type { RequestProtocol } from '../streams/serve.ts';

const log = createLog('network:notices');

/**
 * Small signed messages that every peer of the run stores, at most 1,024 and 512 KiB in total. `take` validates
 * another peer's notices; `false` penalizes that peer.
 */
export interface Notices {
  list(): readonly Uint8Array[];
  take(from: PeerId, notices: readonly Uint8Array[]): boolean;
}

/** Bytes of a message beside its notices, and of the length before each notice, at most. */
const envelopeBytes = 128;
const prefixBytes = 3;

/**
 * Combines several `Notices`; each receives all incoming notices. Outgoing notices beyond the message limit are
 * dropped, and earlier arguments have priority.
 */
export const joinNotices = (...kinds: readonly Notices[]): Notices => ({
  list() {
    let bytes = envelopeBytes;
    return kinds
      .flatMap((kind) => kind.list())
      .slice(0, noticesMax)
      .filter(({ length }) => {
        bytes += prefixBytes + length;
        return bytes <= noticeBytesMax;
      });
  },
  take: (from, notices) => kinds.every((kind) => kind.take(from, notices)),
});

function noticesIn(message: Readonly<Record<string, unknown>>): readonly Uint8Array[] {
  const { notices } = message;
  if (
    !Array.isArray(notices) ||
    notices.length > noticesMax ||
    !notices.every((notice) => notice instanceof Uint8Array)
  )
    throw new NetworkError(`notices: expected a list of at most ${noticesMax} byte strings`, {
      code: 'bad-message',
    });
  return notices as readonly Uint8Array[];
}

/** The answering side. What the owner does not take counts as a broken message. */
export const createNoticeProtocol = (
  runId: Cid,
  notices: Notices,
  spend: (peer: string, bytes: number) => Promise<void>,
): RequestProtocol => ({
  requestBytesMax: noticeBytesMax,
  backlogBytesMax: noticeBytesMax,
  async respond(peer, request) {
    const message = decodeObject(request, 'notice request');
    if (message.run !== runId) return encodeCbor({ refused: 'other-run' });
    const told = noticesIn(message);
    const answer = encodeCbor({ notices: notices.list() });
    if (!notices.take(peer as PeerId, told))
      throw new NetworkError('received notices of another run', { code: 'bad-message', peer });
    await spend(peer, answer.length);
    return answer;
  },
});

/** Tells a peer our notices, and takes its own. Rejects like `ask`, for a peer that does not know the protocol, too. */
export function exchangeNotices(peer: PeerId, notices: Notices, components: RunComponents): Promise<void> {
  const { runId, signal } = components;
  const request = { run: runId, notices: notices.list() };
  return ask(
    { protocol: noticeProtocol, request, answerMax: noticeBytesMax, peer, signal },
    (answer) => {
      const message = decodeObject(answer, 'notice answer');
      log(() => `${shortName(peer)} sent ${answer.length} bytes of notices`);
      if (message.refused === 'other-run') return;
      if (!notices.take(peer, noticesIn(message)))
        throw new NetworkError('received notices of another run', { code: 'bad-message', peer });
    },
    components,
  );
}
