import type { PeerId } from '@murmuration/base';
import type { PeerEvent } from '@murmuration/peer';

/** What has become of this peer's vote. */
export function stoppingInWords(
  { vote, members }: Extract<PeerEvent, { kind: 'stopping' }>,
  nameOf: (peer: PeerId) => string = (peer) => peer,
): string | undefined {
  const names = new Intl.ListFormat('en').format(members.map(nameOf));
  switch (vote) {
    case 'handed-over':
      return `handed the vote over: ${names} ${members.length > 1 ? 'continue' : 'continues'} the run while you are away`;
    case 'unconfirmed':
      return `handed the vote over to ${names}, but received no confirmation. If the run stalls, start this peer again while they are online`;
    case 'kept':
      return members.length > 1
        ? `this peer keeps its vote, since no other peer could take it: rounds need a majority of the ${members.length} members online`
        : "this peer keeps the vote, since no other peer could take it: the others' work is merged when it is back";
    case 'none':
      return undefined;
  }
}
