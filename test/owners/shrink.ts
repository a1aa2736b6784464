import type { Sequence } from './sequence.ts';

/** Removes runs of steps, and then features, while the sequence still fails. */
export async function shrink(
  sequence: Sequence,
  fails: (candidate: Sequence) => Promise<boolean>,
): Promise<Sequence> {
  let best = sequence;
  const attempt = async (change: Partial<Sequence>): Promise<void> => {
    if (await fails({ ...best, ...change })) best = { ...best, ...change };
  };
  for (const count of [4, 2, 1])
    for (let at = best.steps.length - count; at > 0; at -= count)
      await attempt({ steps: best.steps.toSpliced(at, count) });
  for (const feature of sequence.features)
    if (best.features.length > 1 && feature !== 'three' && feature !== 'secure')
      await attempt({ features: best.features.filter((other) => other !== feature) });
  return best;
}
