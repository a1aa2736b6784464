import { publicKeyOf } from '@murmuration/base';
import { badLink, checked } from './bad-link.ts';

/** Addresses in a link: a newcomer needs one that answers. */
export const peersMax = 32;
const multiaddrLengthMax = 512;

/** Checks a multiaddr's form only; which transports it names is libp2p's business. */
export function checkMultiaddr(text: string): string {
  if (text.length > multiaddrLengthMax || !/^(\/[^/?#&\s]+)+$/.test(text))
    throw badLink('peer=<multiaddr> such as /ip4/203.0.113.7/tcp/4150/p2p/12D3KooW…', text);
  const peer = /\/p2p\/([^/]+)$/.exec(text)?.[1];
  if (peer !== undefined) checked(() => publicKeyOf(peer), 'an Ed25519 peer id after /p2p/', peer);
  return text;
}
