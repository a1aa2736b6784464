import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readAs, reasonFor } from '../setting.ts';

const timing = (second: number, mark = ','): string =>
  `00:00:${second}${mark}000 --> 00:00:${second + 1}${mark}000`;

test('subtitles give the spoken sentences of SRT, also one that is said twice', async (t) => {
  const cues = [
    '{\\an8}<i>The old mill</i>\nstood empty',
    'for 20 years.',
    '[Music]',
    'No!',
    'No!',
    '- Why?\n- Salt &amp; rain.',
    '42',
  ];
  const srt = cues.map((text, at) => `${at + 1}\n${timing(10 + at)}\n${text}\n\n`).join('');
  const texts = ['The old mill stood empty for 20 years.\n\nNo!\n\nNo!\n\n- Why?\n\n- Salt & rain.\n\n42\n'];
  const saved = [
    srt,
    Buffer.from(`\ufeff${srt.replaceAll('\n', '\r\n')}`, 'utf16le'),
    srt.replaceAll('\n\n', '\n'),
  ];
  for (const content of saved)
    assert.deepEqual(await readAs(t, 'a.txt', content), { format: 'subtitles', texts });
  assert.equal(await reasonFor(t, 'a.srt', `1\n${timing(10)}\n♪\n`), 'subtitles without spoken text');
});

test('subtitles give each line of rolling captions once', async (t) => {
  const cues = [
    ' \nthe<00:00:10.500><c> mill</c>',
    'the mill\n ',
    'the mill\nstood<00:00:12.500><c> empty</c>',
    'stood empty\n ',
    'stood empty\nstood<00:00:14.500><c> empty</c>',
  ];
  const body = cues.map((text, at) => `${timing(10 + at, '.')} align:start\n${text}\n\n`).join('');
  const { texts } = await readAs(t, 'a.vtt', `WEBVTT\nKind: captions\n\nNOTE not spoken\n\n${body}`);
  assert.deepEqual(texts, ['the mill stood empty stood empty\n']);
});

test('subtitles give the dialogue of SubStation Alpha in the order of time', async (t) => {
  const events = [
    ['Dialogue', 5, 'Why,\\hGrandma?'],
    ['Dialogue', 1, '{\\i1}The old mill{\\i0}\\Nstood empty.{check this}'],
    ['Comment', 2, 'Not shown.'],
    ['Dialogue', 3, '{\\p1}m 0 0 l 100 0'],
  ].map(([kind, at, text]) => `${kind}: 0,0:00:0${at}.00,0:00:0${at}.50,Default,,0,0,0,,${text}\r\n`);
  assert.deepEqual(await readAs(t, 'a.ass', `\ufeff[Script Info]\r\n\r\n[Events]\r\n${events.join('')}`), {
    format: 'subtitles',
    texts: ['The old mill stood empty.\n\nWhy, Grandma?\n'],
  });
});
