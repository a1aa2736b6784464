/** The windows of a speech model are padded to 30 seconds and to the decoder's context. */
import { positionSamples, unpredicted } from '@murmuration/base';
import type { Inputs, InputValues } from '@murmuration/datasets';
import { cutRows } from './trimmed-rows.ts';

/** The length of the longest row without its padding. */
function longestIn({ shape: [, width = 1], data }: InputValues, padding: bigint): number {
  let longest = 1;
  for (let at = 0; at < data.length; at++)
    if (data[at] !== padding) longest = Math.max(longest, 1 + (at % width));
  return longest;
}

/** Without the padding that all windows share. */
export function trimmedWindows(inputs: Inputs): Inputs {
  const spans = longestIn(inputs.spans as InputValues, 0n);
  const tokens = inputs.targets ? longestIn(inputs.targets, BigInt(unpredicted)) : Number.POSITIVE_INFINITY;
  const rows = Array.from({ length: inputs.spans?.shape[0] ?? 0 }, (_, row) => row);
  return cutRows(inputs, rows, (name) => ({ audio: spans * positionSamples, spans })[name] ?? tokens);
}
