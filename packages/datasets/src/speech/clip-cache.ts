/** The clips that a peer trains on, decoded once: a file of 16-bit samples for each, 115 MB an hour. */
import { hash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { diskError, makeFolder, removeFile, writeWholeFile } from '@murmuration/system';
import type { Clip, SkippedClip } from './find-clips.ts';
import { readClips } from './read-clips.ts';

export interface CachedClip extends Clip {
  readonly file: string;
}

const fullScale = 32_767;

export const samplesOf = ({ file }: CachedClip): Float32Array =>
  new Float32Array(new Int16Array(new Uint8Array(readFileSync(file)).buffer)).map(
    (value) => value / fullScale,
  );

/** Returns the usable clips, and erases all others from the folder. Throws `EngineError` `disk`, `disk-full`. */
export async function cacheClips<Given extends Clip>(
  clips: readonly Given[],
  folder: string,
  { onSkipped, onShare }: { onSkipped(skipped: SkippedClip): void; onShare(share: number): void },
): Promise<readonly (Given & CachedClip)[]> {
  const named = clips.map((clip) => {
    const { size, mtimeMs } = statSync(clip.path, { throwIfNoEntry: false }) ?? {};
    const key = JSON.stringify([clip.path, size, mtimeMs, clip.start, clip.end, clip.text]);
    return { ...clip, file: join(folder, hash('sha256', key).slice(0, 32)) };
  });
  // A power failure can leave an empty file.
  const isCached = ({ file }: CachedClip): boolean =>
    Boolean(statSync(file, { throwIfNoEntry: false })?.size);
  try {
    makeFolder(folder, 0o700);
    const wanted = new Set(named.map(({ file }) => file));
    for (const name of readdirSync(folder))
      if (!wanted.has(join(folder, name))) removeFile(join(folder, name));
    const missing = named.filter((clip) => !isCached(clip));
    let done = 0;
    for await (const { clip, samples } of readClips(missing, onSkipped)) {
      const scaled = new Int16Array(
        samples.map((value) => Math.round(fullScale * Math.max(-1, Math.min(1, value)))),
      );
      writeWholeFile(clip.file, new Uint8Array(scaled.buffer), {
        temporary: `${clip.file}.partial`,
        isFlushed: false,
      });
      onShare(++done / missing.length);
    }
  } catch (error) {
    throw diskError(error, 'write', folder);
  }
  return named.filter(isCached);
}
