/** Real sites on a network that a test controls, and a checker that has every message and the colluders' secrets. */
import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { createRandom, sha256 } from '@murmuration/base';
import { addTo, MaskKey, maskOf, valuesIn } from '../../src/sums/masks.ts';
import { SecureSums } from '../../src/sums/secure-sums.ts';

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

/** Plain values are small, and masked ones are not. */
const isPlain = (values: BigInt64Array) => values.every((value) => value > -(2n ** 40n) && value < 2n ** 40n);

export class Simulation {
  readonly consortium;
  readonly random;
  readonly peers: SecureSums[] = [];
  /** Every statement that was ever signed, and the secret behind each key. */
  readonly seen = new Set();
  readonly keys = new Map<string, MaskKey>();

  constructor(count: number, seed = 'sums') {
    this.consortium = consortiumOf(count);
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

  /** An answer without the masks that the colluders know, for each choice among their keys. */
  #stripped({ site, key, answer }, colluders: readonly string[]): BigInt64Array[] {
    return colluders.reduce(
      (vectors, colluder) => {
        const used = new Set(
          [...this.seen]
            .filter((each) => each.site === colluder)
            .map((each) => this.keys.get(each.key.join())),
        );
        return [...used].flatMap((secret) =>
          vectors.map((vector) => {
            const rest = maskOf(secret.secretWith(key), answer.context, [colluder, site], vector.length);
            addTo(rest, vector);
            return rest;
          }),
        );
      },
      [valuesIn(answer.masked)],
    );
  }

  /** What the sites from `honest` on learn beyond a sum of all others: from one answer, or the sum or difference of two. */
  leaks(honest: number): string[] {
    const colluders = this.consortium.sites.slice(honest);
    const answers = [...this.seen]
      .filter(({ site, answer }) => answer && !colluders.includes(site))
      .flatMap((each) => this.#stripped(each, colluders).map((values) => ({ ...each, values })));
    const found = new Set<string>();
    for (const one of answers) {
      if (isPlain(one.values)) found.add(`the vector of ${one.site}`);
      for (const other of answers) {
        const difference = one.values.map((value, at) => value - other.values[at]);
        if (isPlain(difference) && difference.some(Boolean)) found.add(`a difference at ${one.site}`);
        const isAgreed =
          honest === 2 &&
          `${one.answer.step} ${one.answer.query}` === `${other.answer.step} ${other.answer.query}`;
        if (
          one.site !== other.site &&
          !isAgreed &&
          isPlain(one.values.map((value, at) => value + other.values[at]))
        )
          found.add('a partial sum');
      }
    }
    return [...found];
  }
}
