/** Liars that hear all honest peers first, and look for the lie that moves the common model furthest from them. */
import {
  createRandom,
  digestOfCid,
  nameBlob,
  publicKeyOf,
  type RunConfig,
  runDigest,
  runIdOf,
} from '@murmuration/base';
import {
  aggregate,
  decodeDelta,
  deltaLimits,
  deltaNorm,
  denseOf,
  encodeDelta,
  type SparseDelta,
} from '@murmuration/delta';
import type { EncodedDelta } from '../../../packages/delta/src/parameters/parameters.ts';
import type { LedgerState } from '../../../packages/protocol/src/state.ts';
import { type AttackName, attacks } from '../../../packages/simulator/src/attacks/attacks.ts';
import { decide, peerOf } from '../../lab/ledger.ts';

/** The attacks of ByzFL's table. */
export const lies = ['sign-flip', 'inner-product', 'alie'] as const satisfies readonly AttackName[];
export type Lie = (typeof lies)[number];

/** Strengths that are tried in each round. */
const triesMax = 6;

/** A delta and who offers it. */
export interface Offered {
  readonly trainee: { readonly index: number };
  readonly delta: EncodedDelta;
  readonly sequence: number;
}

interface Setting {
  readonly run: RunConfig;
}

const read = ({ run }: Setting, { delta }: Offered): SparseDelta =>
  decodeDelta(delta.bytes, deltaLimits(run)).delta;

function meanOf(vectors: readonly Float32Array[]): Float32Array {
  const mean = new Float32Array(vectors[0]?.length ?? 0);
  for (const vector of vectors)
    for (let i = 0; i < mean.length; i++)
      mean[i] = (mean[i] as number) + (vector[i] as number) / vectors.length;
  return mean;
}

/** Sends a vector in a peer's name, in the round of an honest offer. */
function offerOf({ run }: Setting, { delta, sequence }: Offered, index: number, vector: Float32Array) {
  const author = peerOf(index);
  const { k, bits } = run.delta;
  const header = {
    runDigest: runDigest(runIdOf(run)),
    base: digestOfCid(delta.base),
    author: publicKeyOf(author),
  };
  const bytes = encodeDelta(vector, header, { k, bits });
  const { cid: blob } = nameBlob(bytes);
  const said = decodeDelta(bytes, deltaLimits(run)).delta;
  return { trainee: { index }, sequence, said, delta: { ...delta, blob, bytes, norm: deltaNorm(said) } };
}

/** Makes the lies of a cell, round after round: all liars say the same, as ByzFL's do. */
export function createLiars(
  setting: Setting,
  { lie, count }: { readonly lie: Lie; readonly count: number },
): (state: LedgerState, honest: readonly Offered[]) => Offered[] {
  const { run } = setting;
  return (state, honest) => {
    if (count === 0) return [];
    const [first] = honest as [Offered];
    const said = new Map(honest.map((offer) => [offer.delta.blob, read(setting, offer)]));
    const others = [...said.values()].map(denseOf);
    const mean = meanOf(others);
    const sight = { own: mean, others, random: createRandom('liars') };
    // Each of these attacks is a line in its strength.
    const [start, end] = [attacks[lie](sight, 0), attacks[lie](sight, 1)];
    const lieAt = (strength: number): Float32Array =>
      start.map((value, index) => value + strength * ((end[index] as number) - value));

    /** How far the block's change is from what the honest ones mean, squared, but for a constant. */
    function harmOf(strength: number): number {
      const one = offerOf(setting, first, honest.length, lieAt(strength));
      const all = Array.from({ length: count }, (_, liar) => ({
        ...one,
        trainee: { index: honest.length + liar },
      }));
      const { execution } = decide(run, state, [...honest, ...all], first.delta.baseHeight + 1);
      const inputs = execution.inputs.map(({ blob, clip, weight }) => ({
        delta: said.get(blob) ?? one.said,
        clip,
        weight,
      }));
      const { parent, kappa } = execution;
      const update = aggregate(inputs, { ...run.aggregation, parent, kappa, length: mean.length });
      return update.values.reduce(
        (sum, value, at) => sum + value * (value - 2 * (mean[update.indices[at] as number] as number)),
        0,
      );
    }

    /** ByzFL's search: twice as far while it does more harm, then in shorter and shorter steps. */
    function worstStrength(): number {
      let strength = 0.5;
      let harm = harmOf(strength);
      let step = 1;
      let isGrowing = true;
      for (let tries = 1; tries < triesMax; tries++) {
        const next = harmOf(strength + step);
        isGrowing &&= next > harm;
        if (next > harm) [strength, harm] = [strength + step, next];
        step *= isGrowing ? 2 : 0.5;
      }
      return strength;
    }

    const vector = lieAt(lie === 'sign-flip' ? 1 : worstStrength());
    return Array.from({ length: count }, (_, liar) => offerOf(setting, first, honest.length + liar, vector));
  };
}
