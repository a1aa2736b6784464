import { speechRate } from '@murmuration/base';
import { describeClips, noClips, readClips, spreadOver } from '@murmuration/datasets';
import { playedClips } from './defaults.ts';
import type { FilesReview } from './review-files.ts';

/** 16-bit mono. */
function wavOf(samples: Float32Array): Buffer {
  const wav = Buffer.alloc(44 + 2 * samples.length);
  wav.write('RIFF....WAVEfmt ....................data');
  const words = {
    4: wav.length - 8,
    16: 16,
    20: 0x1_0001,
    24: speechRate,
    28: 2 * speechRate,
    32: 0x10_0002,
    40: wav.length - 44,
  };
  for (const [at, word] of Object.entries(words)) wav.writeUInt32LE(word, Number(at));
  for (const [at, value] of samples.entries())
    wav.writeInt16LE(Math.round(32_767 * Math.max(-1, Math.min(1, value))), 44 + 2 * at);
  return wav;
}

/** Reads recordings as a peer would. Throws `EngineError` `too-little-data`, `bad-data-path`. */
export async function reviewClips(
  paths: readonly string[],
  field: string | undefined,
  onShare: (share: number) => void,
): Promise<FilesReview> {
  const { clips, skipped, warnings } = await describeClips(paths, field, onShare);
  if (clips.length < 2) throw noClips(paths, skipped);
  const passages: FilesReview['passages'][number][] = [];
  for await (const { clip, samples } of readClips(spreadOver(clips, playedClips), () => undefined))
    passages.push({
      path: clip.path,
      text: clip.text,
      audio: `data:audio/wav;base64,${wavOf(samples).toString('base64')}`,
    });
  return {
    files: skipped.map(({ name, reason }) => ({ path: name, reason })),
    textBytes: 0,
    documents: clips.length,
    audioSeconds: clips.reduce((sum, { seconds }) => sum + seconds, 0),
    moved: [],
    passages,
    warnings,
  };
}
