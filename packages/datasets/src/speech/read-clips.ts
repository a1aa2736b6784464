/** The audio of clips, and what makes one unusable. */
import { EngineError, isSilent, speechRate, windowSamples, withHint } from '@murmuration/base';
import { decodeAudio } from './decode-audio.ts';
import { charactersPerSecondMax, namedClipsMax } from './defaults.ts';
import { type Clip, nameOfClip, type SkippedClip } from './find-clips.ts';

export interface HeardClip<Given extends Clip = Clip> {
  readonly clip: Given;
  readonly samples: Float32Array;
}

const overlong = 'it is longer than 30 seconds. Split it, or time its sentences in an SRT, VTT or ELAN file';

function problemOf({ clip, samples }: HeardClip): string | undefined {
  if (samples.length > windowSamples) return overlong;
  if (samples.length === 0) return 'the recording ends before it';
  if (isSilent(samples)) return 'it is silent';
  const seconds = samples.length / speechRate;
  return clip.text.length > charactersPerSecondMax * seconds
    ? `its text is too long for ${seconds.toFixed(1)} s of audio`
    : undefined;
}

/** Clips of one recording, by rising start. Only the pieces that they still need are held. */
async function* cut<Given extends Clip>(path: string, waiting: Given[]): AsyncGenerator<HeardClip<Given>> {
  const startOf = ({ start = 0 }: Clip): number => Math.round(start * speechRate);
  const endOf = (clip: Clip): number =>
    Math.min(Math.round((clip.end ?? Infinity) * speechRate), startOf(clip) + windowSamples + 1);
  let pieces: { readonly from: number; readonly samples: Float32Array }[] = [];
  let length = 0;
  function next(): HeardClip<Given> {
    const clip = waiting.shift() as Given;
    const samples = new Float32Array(Math.max(0, Math.min(length, endOf(clip)) - startOf(clip)));
    for (const piece of pieces) {
      const offset = piece.from - startOf(clip);
      if (offset < samples.length)
        samples.set(
          piece.samples.subarray(Math.max(0, -offset), samples.length - offset),
          Math.max(0, offset),
        );
    }
    return { clip, samples };
  }
  for await (const samples of decodeAudio(path)) {
    pieces.push({ from: length, samples });
    length += samples.length;
    while (waiting[0] && endOf(waiting[0]) <= length) yield next();
    const [first] = waiting;
    if (!first) return;
    pieces = pieces.filter((piece) => piece.from + piece.samples.length > startOf(first));
  }
  while (waiting[0]) yield next();
}

/** Decodes each recording once. */
export async function* readClips<Given extends Clip>(
  clips: readonly Given[],
  onSkipped: (skipped: SkippedClip) => void,
): AsyncGenerator<HeardClip<Given>> {
  for (const [path, own] of Map.groupBy(clips, (clip) => clip.path))
    try {
      for await (const heard of cut(
        path,
        own.sort((one, other) => (one.start ?? 0) - (other.start ?? 0)),
      )) {
        const reason = problemOf(heard);
        if (reason) onSkipped({ name: nameOfClip(heard.clip), reason });
        else yield heard;
      }
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      onSkipped({ name: path, reason: String(error.facts.problem) });
    }
}

export function skippedInWords(skipped: readonly SkippedClip[]): readonly string[] {
  const others = skipped.length - namedClipsMax;
  return [
    ...skipped.slice(0, namedClipsMax).map(({ name, reason }) => `skipped ${name}: ${reason}.`),
    ...(others > 0 ? [withHint(`skipped ${others} more`, '`murmur data show` lists them.')] : []),
  ];
}

export const noClips = (paths: readonly string[], skipped: readonly SkippedClip[]): EngineError =>
  new EngineError(
    `Too few usable clips in ${paths.join(', ')}${skipped[0] ? ` (${skipped[0].name}: ${skipped[0].reason})` : ''}. Pass recordings ` +
      'with their transcripts: a text file beside each clip, a metadata.csv with file_name and text, or an SRT, VTT or ELAN file.',
    { code: 'too-little-data' },
  );
