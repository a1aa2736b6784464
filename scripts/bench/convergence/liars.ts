/** Peers that train like the others, and say something else. */
import { createRandom, digestOfCid, nameBlob, publicKeyOf, runDigest, runIdOf } from '@murmuration/base';
import { DeltaError, decodeDelta, deltaLimits, deltaNorm, denseOf, encodeDelta } from '@murmuration/delta';
import { expire } from '../../../packages/delta/src/parameters/parameters.ts';
import { attacks } from '../../../packages/simulator/src/attacks/attacks.ts';
import { peerOf } from '../../lab/ledger.ts';
import type { Offer } from './methods.ts';
import type { TrainingPlan } from './plan.ts';
import type { World } from './world.ts';

/** The largest second moment that has an encoding. */
const momentMax = 57_344;

/** Liars are the last peers of a plan. */
export const isLiar = ({ attack, peers }: TrainingPlan, index: number): boolean =>
  attack !== undefined && index >= peers - attack.liars;

/**
 * What liars offer in place of their own deltas, when they have seen those of the others from the same round. Nothing of
 * a liar whose vector has no encoding.
 */
export function bend({ plan, setting }: World, offers: readonly Offer[]): Offer[] {
  const { attack } = plan;
  if (!attack?.name) return [...offers];
  const { name, strength } = attack;
  const limits = deltaLimits(setting.run);
  const read = ({ delta }: Offer): Float32Array => denseOf(decodeDelta(delta.bytes, limits).delta);
  const others = offers.filter(({ trainee }) => !isLiar(plan, trainee.index)).map(read);
  return offers.flatMap((offer): Offer[] => {
    const { trainee, delta, sequence } = offer;
    if (!isLiar(plan, trainee.index)) return [offer];
    const author = peerOf(trainee.index);
    const random = createRandom(`liar ${trainee.index} ${sequence}`);
    const vector = attacks[name]({ own: read(offer), others, random }, strength);
    const header = {
      runDigest: runDigest(runIdOf(setting.run)),
      base: digestOfCid(delta.base),
      author: publicKeyOf(author),
    };
    try {
      const { moments: learned } = decodeDelta(delta.bytes, limits);
      const moments = attack.loudMoments ? learned.map(() => momentMax) : learned;
      const bytes = encodeDelta(vector, header, { k: plan.k, bits: plan.bits }, moments);
      const { cid: blob } = nameBlob(bytes);
      const { delta: said } = decodeDelta(bytes, limits);
      return [{ ...offer, delta: { ...delta, blob, bytes, norm: deltaNorm(said) }, honest: delta }];
    } catch (error) {
      if (!(error instanceof DeltaError)) throw error;
      expire(trainee.head, delta.blob);
      return [];
    }
  });
}
