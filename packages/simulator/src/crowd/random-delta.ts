import { type Cid, nameBlob, type PeerId, type Random } from '@murmuration/base';
import { encodeDelta, headerOf } from '@murmuration/delta';
import type { Setting } from '../peers/setting.ts';
import { drawVector } from '../run.ts';

/** About what a round of training moves a value. */
const scale = 0.05;

/** A valid delta of a peer without parameters. */
export function randomDelta(
  { run, runDigest }: Setting,
  author: PeerId,
  base: Cid,
  random: Random,
): { readonly blob: Cid; readonly bytes: Uint8Array } {
  const values = drawVector(run.initial.parameters, random).map((value) => scale * value);
  const bytes = encodeDelta(values, headerOf(runDigest, { author, base }), run.delta);
  return { blob: nameBlob(bytes).cid, bytes };
}
