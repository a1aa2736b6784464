import { createHash } from 'node:crypto';
import type { TextCorpus } from './corpus.ts';

const tokensAtOnce = 65_536;

/** Of what a peer trains and validates on. It does not depend on paths or file times. */
export function digestOfCorpus({ training, heldOut, units }: TextCorpus): string {
  const hash = createHash('sha256')
    .update(units?.marks ?? '')
    .update(`${training.length} `);
  const buffer = new Uint32Array(tokensAtOnce);
  for (const stream of [training, heldOut])
    for (let start = 0; start < stream.length; start += tokensAtOnce) {
      const tokens = buffer.subarray(0, stream.length - start);
      stream.read(start, tokens);
      hash.update(tokens);
    }
  return hash.digest('hex');
}
