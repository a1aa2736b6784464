import { lacksQuorum } from './absence.ts';
import { shortName } from './facts.tsx';
import type { ViewProps } from './view-props.ts';

export type ShownPeer = ViewProps['heard']['picture']['peers'][number];

/**
 * This peer first, then those that contribute, members before guests.
 * The order does not follow the weights, which change each round.
 */
export const inOrder = (peers: readonly ShownPeer[], self: string | undefined): readonly ShownPeer[] =>
  peers.toSorted(
    (a, b) =>
      Number(b.peer === self) - Number(a.peer === self) ||
      Number(b.weight > 0) - Number(a.weight > 0) ||
      Number(b.isMember) - Number(a.isMember) ||
      (a.peer < b.peer ? -1 : 1),
  );

/** Without a quorum no delta shows whether another peer trains. */
export function stateInWords({ peer, state }: ShownPeer, { heard: { picture }, words }: ViewProps): string {
  const { states } = words.texts;
  const { status } = picture;
  if (state !== 'idle' || !status) return states[state];
  if (peer !== picture.peer) return lacksQuorum(status) ? states.online : states.idle;
  return status.waitsFor ? states.waiting : states.idle;
}

/** Anybody can choose any nickname, so the end of the peer ID always follows it. */
export function PeerName({ one, heard, words }: ViewProps & { readonly one: ShownPeer }): preact.JSX.Element {
  return (
    <span class="peer-name" title={one.peer}>
      {one.nickname && <bdi class="nickname">{one.nickname}</bdi>}{' '}
      <span class={one.nickname ? 'id quiet' : 'id'}>{shortName(one.peer)}</span>{' '}
      {one.peer === heard.picture.peer && <span class="badge">{words.texts.peers.you}</span>}
    </span>
  );
}
