import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { writeFiles } from '../../../../test/image-files.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { toneOf, wavOf } from '../../../../test/tones.ts';
import { cacheClips, samplesOf } from '../../src/speech/clip-cache.ts';
import { describeClips } from '../../src/speech/describe-clips.ts';
import { findClips, holdsClips } from '../../src/speech/find-clips.ts';
import { withoutSecretClips } from '../../src/speech/secret-clips.ts';
import { plainText, splitClips } from '../../src/speech/sentences.ts';

const [first, second] = ['"Ñuka" mana, shamuni', 'मैं ठीक हूँ'];
const [one, two, whole] = [1, 2, 5].map((seconds) => wavOf(toneOf(440, seconds)));
const utf16 = (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');

const slots = [500, 1_500, 2_000, 4_000].map(
  (ms, at) => `<TIME_SLOT TIME_SLOT_ID="t${at}" TIME_VALUE="${ms}"/>`,
);
const annotation = (tag, attributes, text) =>
  `<ANNOTATION><${tag} ${attributes}><ANNOTATION_VALUE>${text}</ANNOTATION_VALUE></${tag}></ANNOTATION>`;
const aligned = (name, texts) =>
  `<TIER TIER_ID="${name}">${texts.map((text, at) => annotation('ALIGNABLE_ANNOTATION', `ANNOTATION_ID="${name}${at}" TIME_SLOT_REF1="t${2 * at}" TIME_SLOT_REF2="t${2 * at + 1}"`, text)).join('')}</TIER>`;
const dependent = (name, parent, texts) =>
  `<TIER TIER_ID="${name}" PARENT_REF="${parent}">${texts.map((text, at) => annotation('REF_ANNOTATION', `ANNOTATION_ID="${name}${at}" ANNOTATION_REF="${parent}${at}"`, text)).join('')}</TIER>`;
const elan = (...tiers) =>
  `<?xml version="1.0"?><ANNOTATION_DOCUMENT><HEADER><MEDIA_DESCRIPTOR MEDIA_URL="file:///C:/Users/field/talk.mp4" RELATIVE_MEDIA_URL="../../talk.mp4"/></HEADER><TIME_ORDER>${slots.join('')}</TIME_ORDER>${tiers.join('')}</ANNOTATION_DOCUMENT>`;

const layouts = {
  'text files': {
    'a.wav': one,
    'a.txt': utf16(`${first.normalize('NFD')}\n`),
    'b.WAV': two,
    'b.lab': second,
  },
  'metadata.csv': {
    'clips/a.wav': one,
    'clips/b.wav': two,
    'metadata.csv': `file_name,text\nclips/a.wav,"${first.replaceAll('"', '""')}"\nclips/b.wav,${second}\n`,
  },
  "Excel's table": {
    'a.wav': one,
    'b.wav': two,
    'list.csv': utf16(
      `sep=;\nField trip, 2024;;\n\nSpeaker;Transcription;File\nx;"${first.replaceAll('"', '""')}";C:\\rec\\A.wav\n;;\ny;${second};b\n`,
    ),
  },
  'a table with times, and its own name for the file column': {
    'talk.wav': whole,
    'talk.csv': `Dosya,start,end,text\ntalk.wav,0.5,1.5,"${first.replaceAll('"', '""')}"\ntalk.wav,00:02,00:04,${second}\n`,
  },
  'JSON lines': {
    'a.wav': one,
    'b.wav': two,
    'metadata.jsonl': [first, second]
      .map((text, at) => JSON.stringify({ audio_filepath: `${'ab'[at]}.wav`, text }))
      .join('\n'),
  },
  LJSpeech: { 'wavs/a.wav': one, 'wavs/b.wav': two, 'metadata.csv': `a|${first}|x\nb|${second}|y\n` },
  'Common Voice': {
    ...Object.fromEntries(
      Object.entries({ a: one, b: two, c: one }).map(([name, wav]) => [`clips/${name}.mp3`, wav]),
    ),
    'validated.tsv': `client_id\tpath\tsentence_id\tsentence\nx\ta.mp3\t1\t${first}\ny\tb.mp3\t2\t${second}\nz\tc.mp3\t3\ttested\n`,
    'train.tsv': `client_id\tpath\tsentence\nx\ta.mp3\t${first}\n`,
    'test.tsv': 'client_id\tpath\tsentence\nz\tc.mp3\ttested\n',
  },
  SRT: {
    'talk.wav': whole,
    'talk.qu.srt': utf16(
      `1\n00:00:00,500 --> 00:00:01,500\n{\\an8}<i>"Ñuka" mana,</i>\nshamuni\n\n2\n00:00:02,000 --> 00:00:04,000\n${second}\n`,
    ),
  },
  VTT: {
    'talk.wav': whole,
    'talk.vtt': `WEBVTT\n\nNOTE a remark\n\n00:02.000 --> 00:04.000 align:start\n<v Ana>${second}\n\nfirst\n00:00.500 --> 00:01.500\n&quot;Ñuka"<00:01.000> mana, shamuni\n`,
  },
  'ELAN with translations': {
    'talk.wav': whole,
    'session.eaf': elan(
      aligned('Kichwa', [first, second]),
      aligned('Castellano', ['no vengo', 'bien']),
      dependent('notes', 'Kichwa', ['?']),
    ),
  },
  'ELAN from Toolbox': {
    'talk.wav': whole,
    'talk.eaf': elan(
      aligned('ref@A', ['1', '2']),
      dependent('ft@A', 'ref@A', ['no', 'well']),
      dependent('tx@A', 'ref@A', [first, second]),
    ),
  },
};

async function folderOf(t, files) {
  const folder = temporaryFolder(t);
  await writeFiles(folder, files);
  return folder;
}

for (const [name, files] of Object.entries(layouts))
  test(`${name} gives the same clips as any other layout`, async (t) => {
    const folder = await folderOf(t, files);
    const { clips, skipped } = await describeClips([folder]);
    assert.deepEqual(
      [clips.map(({ text, seconds }) => [text, seconds]), skipped],
      [
        [
          [first, 1],
          [second, 2],
        ],
        [],
      ],
    );
    assert.ok(holdsClips([folder]));
  });

test('a field chooses the tier, and a wrong one is answered with the choices', async (t) => {
  const folder = await folderOf(t, layouts['ELAN with translations']);
  assert.deepEqual(
    findClips([folder], 'Castellano').clips.map(({ text }) => text),
    ['no vengo', 'bien'],
  );
  assert.match(
    findClips([folder], 'English').skipped[0].reason,
    /no tier "English".*Kichwa, Castellano, notes/,
  );
});

test('a guess between transcripts is reported, and a field settles it', async (t) => {
  const tiers = await folderOf(t, layouts['ELAN with translations']);
  assert.match(findClips([tiers]).warnings.join(), /tier Kichwa, not from Castellano/);
  assert.deepEqual(findClips([tiers], 'Kichwa').warnings, []);
  const cue = (text) => `1\n00:00:00,500 --> 00:00:01,500\n${text}\n`;
  const subtitles = await folderOf(t, {
    'talk.wav': whole,
    'talk.en.srt': cue('yes'),
    'talk.tr.srt': cue('evet'),
  });
  assert.match(findClips([subtitles]).skipped[0].reason, /talk.en.srt is used instead/);
  assert.equal(findClips([subtitles], 'tr').clips[0].text, 'evet');
});

test('a row is named rather than cut short or dropped', async (t) => {
  const table = 'file_name,text\na.wav,Yes, she came\nb.wav,one\nb.wav,two\n';
  const { clips, skipped } = findClips([
    await folderOf(t, { 'a.wav': one, 'b.wav': two, 'metadata.csv': table }),
  ]);
  assert.deepEqual(
    clips.map(({ text }) => text),
    ['one'],
  );
  assert.match(skipped.map(({ reason }) => reason).join(), /too many cells.*only its first row/);
});

test('transcripts in a code page are decoded together', async (t) => {
  const texts = [
    'İki öğrenci ırmakta yüzüyor',
    'Büyük annem sabah ekmek getirdi',
    'Çocuklar dışarıda şarkı söylüyor',
    'Yağmur başladı ve biz eve gittik',
    'Şu kapıyı açar mısın',
  ];
  const files = texts.flatMap((text, at) => [
    [`${at}.wav`, one],
    [`${at}.txt`, iconv.encode(text, 'windows-1254')],
  ]);
  const { clips, warnings } = findClips([await folderOf(t, Object.fromEntries(files))]);
  assert.deepEqual(
    clips.map(({ text }) => text),
    texts,
  );
  assert.match(warnings.join(), /0\.txt: the encoding was guessed \(windows-1254\)/);
});

test('broken, silent and overlong clips are named and skipped', async (t) => {
  const clips = {
    good: one,
    cut: one.subarray(0, 999),
    silent: wavOf(new Float32Array(16_000)),
    long: wavOf(toneOf(440, 30.1)),
    brief: wavOf(toneOf(440, 0.1)),
  };
  const folder = await folderOf(t, {
    ...Object.fromEntries(Object.entries(clips).map(([name, wav]) => [`${name}.wav`, wav])),
    'metadata.csv': [
      'file_name,text',
      ...[...Object.keys(clips), 'gone'].map((name) => `${name}.wav,ten letters`),
      'blank.wav,',
    ].join('\n'),
    'blank.wav': one,
    'unlisted.wav': one,
    'talk.wav': whole,
    'talk.srt': '1\n00:00:09,000 --> 00:00:10,000\nlate\n\n2\n00:00:02,000 --> 00:00:01,000\nbackwards\n',
  });
  const { clips: read, skipped } = await describeClips([folder]);
  assert.deepEqual(
    read.map(({ path }) => basename(path)),
    ['good.wav'],
  );
  assert.deepEqual(skipped.map(({ name, reason }) => `${basename(name)}: ${reason.split(/\. /)[0]}`).sort(), [
    'blank.wav: its transcript is empty',
    'brief.wav: its text is too long for 0.1 s of audio',
    'cut.wav: it is truncated',
    'gone.wav: the file is missing',
    'long.wav: it is longer than 30 seconds',
    'silent.wav: it is silent',
    'talk.wav at 2.0 s: its times are invalid',
    'talk.wav at 9.0 s: the recording ends before it',
    'unlisted.wav: it has no transcript',
  ]);
});

test('the cache has the audio between the times of a cue, and erases removed clips', async (t) => {
  const ramp = Float32Array.from({ length: 80_000 }, (_, at) => at / 80_000);
  const folder = await folderOf(t, { ...layouts.SRT, 'talk.wav': wavOf(ramp), ...layouts['text files'] });
  const cache = temporaryFolder(t);
  const cached = () => cacheClips(findClips([folder]).clips, cache, { onSkipped: assert.fail, onShare() {} });
  const samples = samplesOf((await cached())[1]);
  assert.deepEqual(
    [samples.length, samples[0].toFixed(3), samples.at(-1).toFixed(3)],
    [32_000, '0.400', '0.800'],
  );
  rmSync(join(folder, 'talk.wav'));
  assert.deepEqual([(await cached()).length, readdirSync(cache).length], [2, 2]);
});

test('plainText keeps combining marks, and a sentence is on one side of the split', () => {
  assert.equal(plainText(` ¿Kəzɯ̃ə,  ${second}।`), `kəzɯ̃ə ${second}`);
  const clips = Array.from({ length: 600 }, (_, at) => ({
    text: at < 300 ? `Word ${at}.` : `word ${at - 300}`,
  }));
  const { training, heldOut } = splitClips(clips, 'seed');
  const held = new Set(heldOut.map(({ text }) => plainText(text)));
  assert.ok(held.size > 15 && held.size < 45 && heldOut.length === 2 * held.size);
  assert.ok(training.every(({ text }) => !held.has(plainText(text))));
});

test('a clip whose transcript has a password or a phone number is skipped, without quoting it', async (t) => {
  const texts = ['The train is late.', 'The wifi password is Xk7#mQ2p!v', 'Call me on +44 7700 900123.'];
  const files = texts.flatMap((text, at) => [
    [`${at}.wav`, one],
    [`${at}.txt`, text],
  ]);
  const { clips, skipped } = await withoutSecretClips(
    findClips([await folderOf(t, Object.fromEntries(files))]),
  );
  assert.deepEqual(
    [clips.map(({ text }) => text), skipped.map(({ reason }) => reason)],
    [[texts[0]], ['password', 'phone number'].map((what) => `its transcript is confidential (${what})`)],
  );
});
