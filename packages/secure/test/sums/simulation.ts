/** Real sites on a network that a test controls. */

import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { createRandom, sha256 } from '@murmuration/base';
import { MaskKey } from '../../src/sums/masks.ts';
import { SecureSums } from '../../src/sums/secure-sums.ts';
import { Checker } from './checker.ts';

const identities = new Map(
  Array.from({ length: 21 }, (_, index) => [`site ${index}`, generateKeyPairSync('ed25519')]),
);
export const signerOf = (peer: string) => ({
  peer,
  sign: (bytes) => new Uint8Array(sign(null, bytes, identities.get(peer).privateKey)),
});

export const consortiumOf = (count: number) => ({
  run: new Uint8Array(32),
  sites: [...identities.keys()].slice(0, count),
  verify: (peer, bytes, signature) => verify(null, bytes, identities.get(peer).publicKey, signature),
});

export class Simulation extends Checker {
  readonly random;
  readonly peers: SecureSums[] = [];

  constructor(count: number, seed = 'sums') {
    super(consortiumOf(count));
    this.random = createRandom(seed);
    for (let site = 0; site < count; site++) this.restart(site);
  }

  /** With so many of its transcripts, as from a backup. */
  restart(
    site: number,
    { kept = 0, key = new MaskKey(sha256(Buffer.from(`${this.random.uint32()}`))) } = {},
  ) {
    const stored = this.peers[site]?.sums.slice(0, kept) ?? [];
    this.keys.set(key.publicKey.join(), key);
    this.peers[site] = new SecureSums(this.consortium, signerOf(`site ${site}`), key);
    for (const { transcript } of stored) this.peers[site].takeTranscript(transcript);
  }

  own(site: number) {
    const statement = this.peers[site].statements.find((each) => each.site === `site ${site}`);
    this.seen.add(statement);
    return statement;
  }

  vectorOf = (site: number, step: number) =>
    BigInt64Array.of(BigInt(site + 1), BigInt(-step * site * site), 2n ** 30n);

  answer(site: number, query = 0) {
    const step = this.peers[site].sums.length;
    this.peers[site].answer(step, Uint8Array.of(query), this.vectorOf(site, step));
    this.own(site);
  }

  copy(from: SecureSums, to: SecureSums) {
    for (const { transcript } of from.sums.slice(to.sums.length)) to.takeTranscript(transcript);
    const held = new Set(to.statements.map(({ bytes }) => bytes));
    for (const { bytes } of from.statements) if (!held.has(bytes)) to.takeStatement(bytes);
    for (const site of this.peers.keys()) this.own(site);
  }

  /** Through a coordinator, often enough for keys, their corrections and answers. */
  exchange(sites = [...this.peers.keys()], hub = new SecureSums(this.consortium)) {
    for (let pass = 0; pass < 4; pass++) {
      for (const site of sites) this.copy(this.peers[site], hub);
      for (const site of sites) this.copy(hub, this.peers[site]);
    }
  }
}
