import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Findings } from '../../src/content/findings.ts';
import { BlockBuilder } from '../../src/structure/block-builder.ts';
import { blockCharactersMax } from '../../src/structure/defaults.ts';
import { htmlParser } from '../../src/structure/html-parser.ts';
import { readFiles } from '../setting.ts';
import { outlineOf } from './outline.ts';

const menu = '<p><a href="/">Home</a>'.repeat(5);
const entries = Array<string>(5).fill('aside Home');
const article = 'The pool opens at seven in the morning. '.repeat(9).trim();

const pages: Readonly<Record<string, readonly [html: string, ...blocks: string[]]>> = {
  'sets menus, banners and footers aside': [
    `<nav>Up</nav><header><ul><li><a href="/">Home</a></ul></header><div id="cookie-banner">We use cookies.</div>
     <div class="toc">1 Pool</div><h2>Pool<a href="#pool">¶</a></h2><p>It opens at seven<footer><p>All rights reserved.</footer>`,
    'aside Home',
    'aside We use cookies.',
    'aside 1 Pool',
    'heading2 Pool',
    'It opens at seven',
    'aside All rights reserved.',
  ],
  'sets dialogs and the labels around an article aside': [
    `<div class="has-footer"><p class="story-byline">Our reporter<p>Closed today<div class="related_box">Most read<p>Mind the step.</div>
     <div class="modal">A link was sent.</div></div>`,
    'aside Our reporter',
    'Closed today',
    'aside Most read',
    'Mind the step.',
    'aside A link was sent.',
  ],
  'keeps prose whatever its container is called': [
    `<div class="nav-wrapper"><main><section id="navigation">Steer north</section><div class="menu">Soup</div>
     <aside>Mind the step.</aside><p>Buy from:<ul><li><a href="/a">Clay Ltd</a></ul></main></div>`,
    'Steer north',
    'Soup',
    'Mind the step.',
    'Buy from:',
    'item1 Clay Ltd',
  ],
  'sets short text amid menus aside, beside an article': [
    `${menu}<p>Most read${menu}<p>${article}<p>Closed today${menu}`,
    ...entries,
    'aside Most read',
    ...entries,
    article,
    'Closed today',
    ...entries,
  ],
  'keeps short text amid menus where there is no other': [
    `${menu}<p>Closed today${menu}`,
    ...entries,
    'Closed today',
    ...entries,
  ],
  'keeps a row of links beside its label': [
    '<table><tr><th>Clay<td><p><a href="a">Red</a><p><a href="b">or white</a></table>',
    'row Clay: Red or white',
  ],
  'follows the cascade of simple rules': [
    `<style>.tab, #b {display:none} .tab.on {display:block} @media print {.c {display:none}} nav .c {display:none}</style>
     <p class="tab">SECRET<p class="tab on">one<p id="b">SECRET<p class="c">two<p class="tab" style="display:block">three`,
    'one',
    'two',
    'three',
  ],
  'tells exponents from ordinals and footnote marks': [
    '<p>1<sup>st</sup> H<sub>2</sub>O 10<sup>-3</sup> 2<sup>k</sup> 40<a href="#n"><sup>2</sup></a> 7<sup>[1]</sup> <math><msup><mi>x</mi><mn>2</mn></msup></math>',
    '1st H₂O 10⁻³ 2^k 40 7 x²',
  ],
  'joins terms and definitions': [
    '<dl><dt>Slip<dd><p>Liquid clay</p><dt>Grog</dl>',
    'Slip: Liquid clay',
    'Grog',
  ],
  'takes a bold line for a heading': [
    '<p><b>Winter</b><p><b>Never run.</b>',
    'heading6 Winter',
    'Never run.',
  ],
  'stacks headers and repeats spanning cells': [
    '<table><tr><th rowspan=2>Room<th colspan=2>Fee<tr><th>2025<th>2026<tr><td rowspan=2>Hall<td>1<td>2<tr><td><td>3</table>',
    'row Room: Hall; Fee 2025: 1; Fee 2026: 2',
    'row Room: Hall; Fee 2026: 3',
  ],
  'invents no headers': [
    '<table><tr><td>Room<td>Hall<tr><td>Seats:<td>40</table><table><tr><td>a1<td>b1<td>c1<tr><td>a2<td>b2<td>c2</table>',
    'row Room: Hall',
    'row Seats: 40',
    'row a1; b1; c1',
    'row a2; b2; c2',
  ],
  'reads layout tables as pages': [
    '<table><tr><td><a href="/">Home</a><td><h1>Fees</h1><table><tr><th>Room<th>Fee<tr><td>Hall<td>3</table></table>',
    'aside Home',
    'heading1 Fees',
    'row Room: Hall; Fee: 3',
  ],
};

for (const [criterion, [html, ...blocks]] of Object.entries(pages))
  test(`html ${criterion}`, async () => assert.deepEqual((await outlineOf('a.html', html)).blocks, blocks));

test('html names hidden text by its line, far into a file', async (t) => {
  const page = `<html>${'<p>The workshop opens at nine on weekdays.\n'.repeat(2_000)}<!-- SECRET -->\n<p hidden>SECRET</p>\n<div style="display:none">SECRET</div><i hidden></i>`;
  const { texts, report } = await readFiles(t, { 'a.html': page });
  assert.doesNotMatch(texts.join(), /SECRET/);
  assert.deepEqual(
    report.findings?.map(({ what, where }) => `${what}, ${where}`),
    ['comment, line 2001', 'hidden text, line 2002', 'hidden text, line 2003'],
  );
});

test('html holds back a bounded part of an endless paragraph, cell or table', () => {
  const words = 'word '.repeat(200);
  for (const [start, part] of [
    ['<pre>', words],
    ['<table><tr><td>', `<p>${words}`],
    ['<table>', `<tr><td>a<td>${words}`],
  ] as const) {
    const builder = new BlockBuilder(new Findings());
    const parser = htmlParser(builder);
    parser.write(start);
    for (let size = 0; size < 2.5 * blockCharactersMax; size += words.length) parser.write(part);
    assert.ok(
      builder.take().reduce((sum, { text }) => sum + text.length, 0) > 1.5 * blockCharactersMax,
      start,
    );
  }
});
