/** Recordings as mono audio at 16 kHz, piece by piece. Formats are recognized by their content. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { resolve } from 'node:path';
import { EngineError, speechRate } from '@murmuration/base';
import { audioPieceBytes, sampleRates } from './defaults.ts';
import { createResampler } from './resample.ts';

export const audioName: RegExp =
  /\.(wav|wave|mp3|flac|opus|ogg|oga|m4a|mp4|mov|aac|webm|mk[av]|wma|aiff?|amr|3gp|caf)$/i;

interface Decoded {
  readonly channelData: readonly Float32Array[];
  readonly sampleRate: number;
}

interface Decoder {
  decode(bytes: Uint8Array): Decoded;
  flush?(): Decoded;
  free(): void;
}

/** By the first bytes, as Latin-1. */
const decoders: readonly (readonly [RegExp, () => Promise<{ decoder(): Decoder | Promise<Decoder> }>])[] = [
  [/^RIFF.{4}WAVE/s, () => import('@audio/decode-wav')],
  [/^fLaC|^OggS.{24,32}FLAC/s, () => import('@audio/decode-flac')],
  [/^OggS.{24,32}OpusHead/s, () => import('@audio/decode-opus')],
  [/^OggS.{24,32}vorbis/s, () => import('@audio/decode-vorbis')],
  [/^\xff[\xe2-\xe7\xf2-\xf7\xfa-\xff]/, () => import('@audio/decode-mp3')],
];

/** No playlists, which could name other files or URLs. */
const ffmpegFormats = 'mov,matroska,aac,asf,aiff,amr,caf,wav,w64,ogg,mp3,flac';

export const badAudio = (path: string, problem: string): EngineError =>
  new EngineError(`Cannot read ${path}: ${problem}.`, { code: 'bad-samples', path, problem });

/** The first bytes after any ID3 tag, which may have a picture. */
async function headOf(
  path: string,
): Promise<{ readonly head: Buffer; readonly start: number; readonly size: number }> {
  const file = await open(path);
  try {
    const read = async (at: number): Promise<Buffer> => (await file.read(Buffer.alloc(64), 0, 64, at)).buffer;
    const first = await read(0);
    const tagBytes = first.subarray(6, 10).reduce((size, byte) => size * 128 + byte, 0);
    const start = first.toString('latin1', 0, 3) === 'ID3' ? 10 + tagBytes : 0;
    return { head: await read(start), start, size: (await file.stat()).size };
  } finally {
    await file.close();
  }
}

function mixed([first = new Float32Array(), ...others]: Decoded['channelData']): Float32Array {
  const sum = first.slice();
  for (const channel of others)
    for (let at = 0; at < sum.length; at++) (sum[at] as number) += channel[at] as number;
  for (let at = 0; at < sum.length; at++) (sum[at] as number) /= 1 + others.length;
  return sum;
}

/** WAV's decoder fails on floats that follow the header in its piece, unless they happen to be aligned. */
function headerApart(bytes: Buffer): readonly Uint8Array[] {
  if (bytes.toString('latin1', 0, 4) === 'RIFF')
    for (let at = 12; at + 8 <= bytes.length; at += 8 + 2 * Math.ceil(bytes.readUInt32LE(at + 4) / 2))
      if (bytes.toString('latin1', at, at + 4) === 'data')
        return [bytes.subarray(0, at + 8), new Uint8Array(bytes.subarray(at + 8))];
  return [bytes];
}

async function* decodeWith(decoder: Decoder, path: string, start: number): AsyncGenerator<Float32Array> {
  let resample: ReturnType<typeof createResampler> | undefined;
  function* converted(decoded: Decoded | undefined): Generator<Float32Array> {
    if (!decoded?.channelData[0]?.length) return;
    const { sampleRate: rate, channelData } = decoded;
    if (!(rate >= sampleRates.min && rate <= sampleRates.max)) throw new Error(`a sample rate of ${rate} Hz`);
    resample ??= createResampler(rate, speechRate);
    yield resample(mixed(channelData));
  }
  try {
    for await (const bytes of createReadStream(path, { start, highWaterMark: audioPieceBytes }))
      for (const piece of headerApart(bytes)) yield* converted(decoder.decode(piece));
    yield* converted(decoder.flush?.());
    if (resample) yield resample(undefined);
  } finally {
    decoder.free();
  }
}

async function* decodeWithFfmpeg(path: string): AsyncGenerator<Float32Array> {
  const input = [
    '-protocol_whitelist',
    'file',
    '-format_whitelist',
    ffmpegFormats,
    '-i',
    `file:${resolve(path)}`,
  ];
  const output = ['-vn', '-ac', '1', '-ar', `${speechRate}`, '-f', 'f32le', '-'];
  const child = spawn('ffmpeg', ['-nostdin', '-v', 'quiet', ...input, ...output], {
    stdio: ['ignore', 'pipe', 'ignore'],
    windowsHide: true,
  });
  const ended = once(child, 'close').then(
    ([code]) => code && 'it is damaged, or is no audio',
    () => 'it is not WAV, MP3, FLAC, Opus or Vorbis. For M4A and other formats, install ffmpeg',
  );
  try {
    let rest = Buffer.alloc(0);
    for await (const piece of child.stdout) {
      const bytes = Buffer.concat([rest, piece]);
      rest = bytes.subarray(bytes.length - (bytes.length % 4));
      yield new Float32Array(new Uint8Array(bytes).buffer, 0, bytes.length >> 2);
    }
    const problem = await ended;
    if (problem) throw badAudio(path, problem);
  } finally {
    child.kill();
  }
}

/** Programs that write to a pipe declare a size of 0, or of about 2 or 4 GB. */
function isTruncatedWav(head: Buffer, size: number): boolean {
  const declared = head.readUInt32LE(4);
  return head.toString('latin1', 0, 4) === 'RIFF' && declared < 0x7f_ff_00_00 && declared > size + 1_024;
}

/** Throws `EngineError` `bad-samples`, with the fact `problem`. */
export async function* decodeAudio(path: string): AsyncGenerator<Float32Array> {
  try {
    const { head, start, size } = await headOf(path);
    if (size === 0) throw badAudio(path, 'it is empty');
    if (isTruncatedWav(head, size)) throw badAudio(path, 'it is truncated. Copy it again');
    const load = decoders.find(([pattern]) => pattern.test(head.toString('latin1')))?.[1];
    let count = 0;
    for await (const piece of load
      ? decodeWith(await (await load()).decoder(), path, start)
      : decodeWithFfmpeg(path)) {
      if (!piece.every(Number.isFinite)) throw new Error('samples that are not finite');
      count += piece.length;
      yield piece;
    }
    if (count === 0) throw badAudio(path, 'it is damaged, or has no audio');
  } catch (error) {
    if (error instanceof EngineError) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    throw badAudio(path, code === 'ENOENT' ? 'the file is missing' : `it cannot be decoded (${message})`);
  }
}
