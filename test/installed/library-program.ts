/** A program that uses each library of the package: it follows the run of a link to its end, and founds another one. */
export const libraryProgram: string = `
import { type Network, parseAddress, reachOf } from 'murmuration-peer/network';
import { createPeer, type Peer, textModel } from 'murmuration-peer/peer';
import { type FoundOptions, found, parseRunLink } from 'murmuration-peer/run';

const { peers, ...run } = parseRunLink(process.argv[2] ?? '');
const ended = Promise.withResolvers<void>();
const peer: Peer = await createPeer(
  { ...run, config: { directory: 'observer', role: 'observer', bootstrap: [...peers], listen: [], mdns: false } },
  { onEvent: (event) => event.kind === 'ended' && ended.resolve() },
);
await ended.promise;
const { round } = peer.status();
await peer.stop();

const model = textModel({ context: 32, width: 32, layers: 1, heads: 2 });
const options: FoundOptions = { directory: 'founded', name: 'ours', model };
const { link } = await found(options);
console.log(JSON.stringify({ round, link, reach: reachOf(parseAddress(peers[0] ?? '')) }));

// @ts-expect-error The types are not 'any'.
export const wrong = (network: Network): string => network.port;
`;
