import { loadScan } from '@murmuration/documents';
import { type FoundClips, nameOfClip } from './find-clips.ts';

/** Skips the clips whose transcripts have credentials or contact details: a sentence cannot be cut out of a recording. */
export async function withoutSecretClips(found: FoundClips): Promise<FoundClips> {
  const scan = await loadScan();
  const skipped = [...found.skipped];
  const clips = found.clips.filter((clip) => {
    const [secret] = scan(Buffer.from(clip.text));
    if (secret)
      skipped.push({ name: nameOfClip(clip), reason: `its transcript is confidential (${secret.what})` });
    return !secret;
  });
  return { ...found, clips, skipped };
}
