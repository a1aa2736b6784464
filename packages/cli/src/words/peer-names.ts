import type { PeerId } from '@murmuration/base';

/** The end of a peer's id tells it from others; all ids begin alike. */
export const shortName = (peer: PeerId | string): string => `…${peer.slice(-8)}`;

/** Anybody can choose any nickname, so it is quoted and never stands without the id. */
export const withNickname = (id: string, nickname: string | undefined): string =>
  nickname === undefined ? id : `${id} ${JSON.stringify(nickname)}`;

export const peersInWords = (count: number): string => `${count} ${count === 1 ? 'peer' : 'peers'}`;
