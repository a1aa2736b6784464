import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blocksOfMarkdown } from '../../src/markdown/markdown-blocks.ts';

const cases = [
  ['It costs ~~20~~35 or <del>20</del>40 euros.', 'paragraph It costs 35 or 40 euros.'],
  ['It seats 40[^2] people.\n\n[^2]: Standing.', 'paragraph It seats 40 people.', 'paragraph Standing.'],
  ['It holds 10<sup>6</sup> particles.', 'paragraph It holds 10⁶ particles.'],
  [
    'See [the manual](https://example.org/?id=8) and [[notes/log|our notes]].',
    'paragraph See the manual and our notes.',
  ],
  ['The ==red== lamp is in [[Kiln#Door]]. ^a1b2c3', 'paragraph The red lamp is in Kiln Door.'],
  ['![[kiln.png]]\n\n![Kiln](kiln.png)\n\n#clay #fire'],
  ['> [!warning] Hot\n> Wear gloves.', 'paragraph Hot\nWear gloves.'],
  ['- Lathe\n  id:: 65a1\n  room:: cellar', 'item Lathe\nroom: cellar'],
  ['- [ ] Oil it\n- [x] Pay', 'item ☐ Oil it', 'item ☑ Pay'],
  ['3. Load\n3. Fire', 'item 3. Load', 'item 4. Fire'],
  ['A <span style="color:red">red</span> lamp<span hidden> of gold</span>.', 'paragraph A red lamp.'],
  ['Type cd <folder> or `[[a]]`.', 'paragraph Type cd <folder> or [[a]].'],
  ['<table><tr><th>Room<th>Guests<tr><td>Hall<td>15</table>', 'row Room: Hall; Guests: 15'],
  ['```sh\n# prune\n[[ -f log ]]\n```', 'code # prune\n[[ -f log ]]'],
  [
    'Ask [the warden](https://example.org/people/warden) or the\nChair.',
    'paragraph Ask the warden or the Chair.',
  ],
  ['- [Home](index.md)', 'aside Home'],
];

test('blocksOfMarkdown reads what a viewer shows', async () => {
  for (const [markdown, ...expected] of cases)
    assert.deepEqual(
      (await blocksOfMarkdown(markdown)).map(({ kind, text }) => `${kind} ${text}`),
      expected,
    );
});

test('blocksOfMarkdown keeps the prose beside HTML that is nested too deeply', async () => {
  assert.equal(
    (await blocksOfMarkdown(`${'<div>'.repeat(20_000)}\n\nIt is hot.`)).at(-1)?.text,
    'It is hot.',
  );
});
