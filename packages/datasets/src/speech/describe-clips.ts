/** What `murmur data show` and the home screen report of recordings. */
import { speechRate } from '@murmuration/base';
import { type Clip, findClips, type SkippedClip } from './find-clips.ts';
import { readClips } from './read-clips.ts';
import { withoutSecretClips } from './secret-clips.ts';

export interface DescribedClips {
  /** Those that a peer trains or validates on, each with its length in seconds. */
  readonly clips: readonly (Clip & { readonly seconds: number })[];
  /** Clips that their table puts into the test set. */
  readonly tests: number;
  readonly tiers: readonly string[];
  readonly warnings: readonly string[];
  readonly skipped: readonly SkippedClip[];
}

/** Decodes all of them. Throws as `findClips`. */
export async function describeClips(
  paths: readonly string[],
  field?: string,
  onShare?: (share: number) => void,
): Promise<DescribedClips> {
  const found = await withoutSecretClips(findClips(paths, field));
  const [wanted, skipped] = [found.clips.filter(({ isTest }) => !isTest), [...found.skipped]];
  const clips: DescribedClips['clips'][number][] = [];
  for await (const { clip, samples } of readClips(wanted, (each) => skipped.push(each))) {
    clips.push({ ...clip, seconds: samples.length / speechRate });
    onShare?.(clips.length / wanted.length);
  }
  return {
    clips,
    tests: found.clips.length - wanted.length,
    tiers: found.tiers,
    warnings: found.warnings,
    skipped,
  };
}
