/** What a friend's commands print with `--json`. */
import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import { type Friend, until } from './friend.ts';

type EventOf<Kind> = PeerEvent & { readonly kind: Kind };

/** The last line is incomplete or empty. */
export const jsonLines = <Line>(output: string): Line[] =>
  output
    .split('\n')
    .slice(0, -1)
    .flatMap((line) => (line.startsWith('{') ? [JSON.parse(line) as Line] : []));

export const eventsIn = <Kind extends PeerEvent['kind']>(output: string, kind: Kind): EventOf<Kind>[] =>
  jsonLines<PeerEvent>(output).filter((event): event is EventOf<Kind> => event.kind === kind);

/** Throws once the peer has ended. */
export const newest = <Kind extends PeerEvent['kind']>(peer: Friend, kind: Kind): EventOf<Kind> | undefined =>
  eventsIn(peer.outputSoFar, kind).at(-1);

/** Waits for the first JSON line of a kind. */
export const lineOf = <Line>(peer: Friend, kind: string): Promise<Line> =>
  until(() => jsonLines<Line & { kind: string }>(peer.outputSoFar).find((line) => line.kind === kind));

export const statusOf = (peer: Friend): PeerStatus | undefined => newest(peer, 'status')?.status;

export const jsonOf = async <Line>(peer: Friend, ...words: readonly string[]): Promise<Line[]> =>
  jsonLines(await peer.run([...words, '--json']));
