/** Sites that answer, receive and crash in a seeded random order. */
import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { createRandom, type PeerId } from '@murmuration/base';
import type { Consortium } from '../../src/sums/statement.ts';
import { StepSums } from '../../src/sums/step-sums.ts';

/** The first value wraps around. */
const vectorOf = (site: number, step: number): Int32Array =>
  Int32Array.of(2 ** 30, -step * site, step + site);

/** Until one site has seen so many sums. Throws if they stall. */
export function simulateSums(
  count: number,
  wanted: number,
  seed = 'sums',
): { wrong: number; crashes: number } {
  const random = createRandom(seed);
  const sites = Array.from({ length: count }, (_, index) => `${index}` as PeerId);
  const keys = sites.map(() => generateKeyPairSync('ed25519'));
  const keyOf = (peer: PeerId) => keys[Number(peer)] as (typeof keys)[number];
  const consortium: Consortium = {
    run: new Uint8Array(32),
    sites,
    verify: (peer, bytes, signature) => verify(null, bytes, keyOf(peer).publicKey, signature),
  };
  const start = (peer: PeerId) => ({
    peer,
    sums: new StepSums(consortium, 3, { peer, sign: (bytes) => sign(null, bytes, keyOf(peer).privateKey) }),
    received: new WeakSet<Uint8Array>(),
    chain: undefined as number | undefined,
    step: 0,
  });
  const peers = sites.map(start);
  const any = () => peers[random.below(count)] as ReturnType<typeof start>;
  let [wrong, crashes, done] = [0, 0, 0];
  for (let event = 0; done < wanted; event++) {
    if (event > 100 * wanted * count ** 2) throw new Error(`The sums have stalled with the seed ${seed}.`);
    const [site, other] = [any(), any()];
    const { peer, sums, received } = site;
    if (random.below(60 * count ** 2) === 0) {
      peers[Number(peer)] = start(peer);
      crashes++;
    }
    const next = other.sums.statementsOf(other.peer).find((bytes) => !received.has(bytes));
    if (next && other !== site && received.add(next)) sums.take(other.peer, next);
    const sum = sums.sum();
    if (sum) {
      const plain = sum.map((_, at) =>
        sites.reduce((total, each) => total + (vectorOf(Number(each), site.step)[at] as number), 0),
      );
      wrong += Number(sum.join() !== plain.join());
      done += Number(peer === sites[0]);
    } else if (sums.chain === site.chain) continue;
    site.step = sum ? site.step + 1 : 0;
    site.chain = sums.chain;
    sums.answer('start', vectorOf(Number(peer), site.step));
  }
  return { wrong, crashes };
}
