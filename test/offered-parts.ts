/** Offers of parts whose ledgers a production replica wrote, without any training. */
import { createRandom, nameBlob, runIdOf, vectorBytes } from '@murmuration/base';
import { LedgerProver, signOffer, type Trunk } from '@murmuration/protocol';
import {
  type BusPeer,
  createBus,
  createKey,
  createRun,
  type Key,
} from '../packages/protocol/test/harness.ts';

function drawWeights(parameters: number, seed: string): Uint8Array {
  const random = createRandom(seed);
  return vectorBytes(Float32Array.from({ length: parameters }, () => random.unit()));
}

export function trunkOf(name: string, parameters = 100): Trunk {
  const initial = { tensors: nameBlob(drawWeights(parameters, name)).cid, parameters };
  const run = createRun([createKey(9).peer], { name, initial });
  return { run, runId: runIdOf(run) };
}

export interface OfferInit {
  /** Each number offers other weights. */
  readonly number?: number;
  readonly withdraws?: boolean;
  readonly signer?: Key;
  /** Of the part's settings. */
  readonly changes?: object;
}

export function offerOf(
  trunk: Trunk,
  name: string,
  { number = 1, withdraws, signer, changes }: OfferInit = {},
) {
  const { model, initial } = trunk.run;
  const bus = createBus({
    members: 1,
    run: { protocol: 6, partOf: trunk.runId, name, model, initial, ...changes },
  });
  const weights = drawWeights(initial.parameters, `${name} ${number}`);
  const { cid: tensors } = nameBlob(weights);
  bus.tensorsOf = () => tensors;
  bus.round();
  bus.wait(5_000);
  const [{ key, ledger }] = bus.peers as [BusPeer];
  const prover = new LedgerProver(bus, key.components);
  for (const { bytes } of ledger) prover.take(bytes);
  const { peer: founder, components } = signer ?? key;
  const terms = { run: bus.run, founder, number, proof: withdraws ? null : prover.prove(), loss: null };
  return { bytes: signOffer(terms, components.sign), terms, key, runId: bus.runId, tensors, weights };
}
