import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { toneOf, wavOf } from '../../../../test/tones.ts';
import { decodeAudio } from '../../src/speech/decode-audio.ts';
import { createResampler } from '../../src/speech/resample.ts';

const fixture = (name) => join(import.meta.dirname, 'fixtures', name);
const joined = (pieces) => Float32Array.from(pieces.flatMap((piece) => [...piece]));
const decoded = async (path) => joined(await Array.fromAsync(decodeAudio(path)));
const chirp = Float32Array.from(
  { length: 16_000 },
  (_, at) => 0.5 * Math.sin(2 * Math.PI * (200 + at / 40) * (at / 16_000)),
);
const dot = (one, other) => one.reduce((sum, value, at) => sum + value * (other[at] ?? 0), 0);

for (const format of ['mp3', 'flac', 'opus', 'ogg', 'wav'])
  test(`decodeAudio gives the samples of ${format} at 16 kHz, whatever the file is called`, async (t) => {
    const path = join(temporaryFolder(t), 'recording.m4a');
    writeFileSync(path, readFileSync(fixture(`chirp.${format}`)));
    const samples = await decoded(path);
    assert.ok(Math.abs(samples.length - chirp.length) <= 320, `${samples.length} samples`);
    assert.ok(dot(samples, chirp) / Math.sqrt(dot(samples, samples) * dot(chirp, chirp)) > 0.99);
  });

test('decodeAudio reads floats that are not aligned in their WAV file', async (t) => {
  const path = join(temporaryFolder(t), 'float.wav');
  const long = joined([chirp, chirp]);
  const header = Buffer.from(`RIFF....WAVEfmt \x12\0\0\0${'\0'.repeat(18)}data....`, 'latin1');
  const fields = {
    4: 38 + long.byteLength,
    20: 0x1_0003,
    24: 16_000,
    28: 64_000,
    32: 0x20_0004,
    42: long.byteLength,
  };
  for (const [at, value] of Object.entries(fields)) header.writeUInt32LE(value, Number(at));
  writeFileSync(path, Buffer.concat([header, new Uint8Array(long.buffer)]));
  assert.deepEqual(await decoded(path), long);
});

for (const rate of [8_000, 11_025, 44_100, 48_000, 44_101])
  test(`createResampler keeps a tone at ${rate} Hz, in pieces of any size`, () => {
    const [resample, tone] = [createResampler(rate, 16_000), toneOf(1_000, 1, rate)];
    const cuts = [0, 1, 2, 50, 4_097, rate];
    const samples = joined([
      ...cuts.slice(1).map((end, at) => resample(tone.subarray(cuts[at], end))),
      resample(undefined),
    ]);
    assert.equal(samples.length, 16_000);
    const errors = toneOf(1_000, 1).map((value, at) => Math.abs(value - samples[at]));
    assert.ok(Math.max(...errors.subarray(100, -100)) < 1e-3);
  });

test('createResampler removes what the new rate cannot hold', () => {
  const samples = createResampler(48_000, 16_000)(toneOf(9_000, 1, 48_000));
  assert.ok(Math.max(...samples.subarray(100).map(Math.abs)) < 5e-4);
});

test('decodeAudio names what is wrong with a file', async (t) => {
  const path = join(temporaryFolder(t), 'clip.wav');
  await assert.rejects(decoded(path), /clip.wav: the file is missing/);
  for (const [bytes, problem] of [
    ['', /it is empty/],
    [wavOf(chirp).subarray(0, 9_000), /it is truncated/],
    [wavOf(chirp, 0), /cannot be decoded/],
    [wavOf(Float32Array.of(Number.NaN)), /not finite/],
    [readFileSync(fixture('chirp.flac')).subarray(0, 30), /damaged|cannot be decoded/],
    ['#EXTM3U\n#EXTINF:1,\nclip.wav\n', /is no audio|install ffmpeg/],
  ]) {
    writeFileSync(path, bytes);
    await assert.rejects(decoded(path), { code: 'bad-samples', message: problem });
  }
});
