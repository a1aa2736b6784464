import assert from 'node:assert/strict';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { readAs, readFiles } from '../setting.ts';

const escaped = (text: string, page: string): string =>
  Array.from(iconv.encode(text, page), (byte) =>
    byte < 0x80 && byte !== 0x5c ? String.fromCharCode(byte) : `\\'${byte.toString(16)}`,
  ).join('');

test('rtf gives the text in the code pages of its fonts, and Unicode', async (t) => {
  const source = String.raw`{\rtf1\ansi\ansicpg1252\deff0{\fonttbl{\f0\fnil Arial;}{\f1\fnil\fcharset204 Arial;}{\f2\fcharset128 MS;}}
{\colortbl;\red0\green0\blue0;}{\*\generator Word \{1\};}{\info{\title no text}}
\f0 M${escaped('ü', 'cp1252')}hle \{a\}\tab b\par
\f1 ${escaped('Мельница', 'cp1251')}\par {\f2 ${escaped('ソ連の表', 'cp932')}}\par
\f0\uc1\u8222\'84x\u8220?\u-10179 ?\u-8704 ?\emdash\~{\pict\bin3 }}}}ok\par}`;
  assert.deepEqual(await readAs(t, 'letter.doc', source), {
    format: 'RTF',
    texts: ['Mühle {a}\tb\n\nМельница\n\nソ連の表\n\n„x“😀—\u00a0ok\n'],
  });
});

test('rtf never fails on what a program left unfinished', async (t) => {
  for (const source of ['{\\rtf1 a{\\b b', '{\\rtf1 a}}}}', "{\\rtf1 a\\'", '{\\rtf1 a\\'])
    assert.match((await readAs(t, 'a.rtf', source)).texts.join(), /^a/);
});

test('rtf reads unescaped UTF-8', async (t) => {
  assert.deepEqual((await readAs(t, 'a.rtf', "{\\rtf1\\ansi Mühle\\par M\\'fchle}")).texts, [
    'Mühle\n\nMühle\n',
  ]);
});

test('rtf with a damaged beginning is not read as plain text, which would show what is hidden', async (t) => {
  for (const start of ['\ufeff', '\n', '\x1b[32m']) {
    const { texts, reasons } = await readFiles(t, { 'a.rtf': `${start}{\\rtf1 a {\\v SECRET}}` });
    assert.deepEqual(
      [texts, reasons],
      [[], ['invalid RTF: remove what precedes `{\\rtf`, or save it again']],
    );
  }
});
