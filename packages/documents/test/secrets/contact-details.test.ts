import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jsonLinesOf, readFiles } from '../setting.ts';

const contacts = [
  'Call us on +44 7700 900123.',
  'Write to home@example.org.',
  'We live at 14 Harbour Street, Whitby.',
  'The door code is 4821.',
];
const lines = ['The garden faces south.', ...contacts, 'The password is Tr0ub4dor&3.'];
const files = {
  'home.md': lines.join('\n\n'),
  'home.html': lines.map((line) => `<p>${line}</p>`).join(''),
  'home.jsonl': jsonLinesOf(lines.map((text) => ({ text }))),
};

test('contact details are left out of every kind of text, and contactDetails keeps them but no password', async (t) => {
  for (const [name, content] of Object.entries(files))
    for (const contactDetails of [undefined, true]) {
      const { texts, report } = await readFiles(t, { [name]: content }, { contactDetails });
      const kept = lines.filter((line) => texts.join().includes(line));
      assert.deepEqual(kept, contactDetails ? lines.slice(0, -1) : lines.slice(0, 1), name);
      assert.equal(report.findingCounts?.leftOut, contactDetails ? 1 : 5);
    }
});
