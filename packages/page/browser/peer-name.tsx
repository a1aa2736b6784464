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
