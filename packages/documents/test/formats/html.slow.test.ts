import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MiB } from '@murmuration/base';
import { mill, readAs, reasonFor } from '../setting.ts';

test('html gives what a browser shows, block by block', async (t) => {
  const page = `<!-- saved --><!DOCTYPE html><html><head><title>Mill</title><style>p{}</style>
    <script>if (a < b) "no text"</script></head><body><nav>Home</nav>
    <h1>${mill.greek}</h1><p>A <b>b</b>old\n  word&nbsp;&amp; <i>more</i>.<br>Next<p>${mill.hindi}
    <ul><li>one<li>two</ul><table><tr><td>1<td>2</table><pre>  kept\n   so</pre></body></html>`;
  assert.deepEqual(await readAs(t, 'page', page), {
    format: 'HTML',
    texts: [
      `Mill\n\n${mill.greek}\nA bold word\u00a0& more.\nNext\n\n${mill.hindi}\n- one\n- two\n\n1: 2\n\n  kept\n   so\n`,
    ],
  });
});

test('html reads files with parts of pages, and leaves out pages without text', async (t) => {
  assert.deepEqual((await readAs(t, 'part.htm', '<p>eins<p>zwei')).texts, ['eins\n\nzwei\n']);
  assert.equal((await readAs(t, 'a.txt', 'a <b> is a tag\n')).format, 'text');
  assert.equal(await reasonFor(t, 'a.html', '<html><script>x</script></html>'), 'a page without text');
});

test('html ends at a limit where a million tags are never closed', async (t) => {
  const page = `<html>${'<div><b>'.repeat(300_000)}inside${'</i></u>'.repeat(300_000)}`;
  assert.equal(await reasonFor(t, 'deep.html', page), 'elements nested more than 4000 deep');
  const comment = `<html>a<!--${'no end\n'.repeat(20 * MiB)}`;
  assert.equal(await reasonFor(t, 'a.html', comment), 'an unclosed tag or comment');
  const sloppy = `<html>${'<p><font>word'.repeat(1_000)}`;
  assert.equal((await readAs(t, 'sloppy.html', sloppy)).texts[0]?.match(/word/g)?.length, 1_000);
});
