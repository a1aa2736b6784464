import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mill, readAs } from '../setting.ts';

const header = 'From: Anna <anna@example.org>\nSubject: The mill\nMIME-Version: 1.0\n';
const picture = 'iVBORw0KGgo'.repeat(100);
const letter = `${header}Content-Type: multipart/mixed; boundary=b

--b
Content-Type: text/plain; charset=iso-8859-1
Content-Transfer-Encoding: quoted-printable

Die alte M=FChle steht leer.
--b
Content-Type: image/png
Content-Transfer-Encoding: base64

${picture}
--b--
`;

test('mail gives the text of a letter, without its attachments', async (t) => {
  const read = { format: 'mail', texts: ['The mill\n\nDie alte Mühle steht leer.\n'] };
  assert.deepEqual(await readAs(t, 'a.eml', letter), read);
  assert.deepEqual(await readAs(t, 'a', letter.replaceAll('\n', '\r\n')), read);
  assert.deepEqual(await readAs(t, 'a', letter.replaceAll('\n', '\r')), read);
  const page = `${header}Content-Type: text/html; charset=utf-8\n\n<p>${mill.french}</p>`;
  assert.deepEqual((await readAs(t, 'a.eml', page)).texts, [`The mill\n\n${mill.french}`]);
});

test('mail reads an mbox letter by letter', async (t) => {
  const letters = Array.from(
    { length: 3_000 },
    (_, id) =>
      `From anna@example.org Mon Dec 21 15:30:00 2026\n${header}\nDear miller ${id},\n>From here on\n\n`,
  );
  const { format, texts } = await readAs(t, 'Inbox', letters.join(''));
  assert.deepEqual([format, texts.length], ['mail', 3_000]);
  assert.equal(texts[2_999], 'The mill\n\nDear miller 2999,\nFrom here on\n');
});

test('a text with a line like that of a letter is none', async (t) => {
  assert.equal((await readAs(t, 'a.txt', 'From: Anna\nTo: the miller\n\nCome home.\n')).format, 'text');
});

test('a mailbox needs no header beyond sender and recipient', async (t) => {
  const letter =
    'From a@example.org Mon Dec 21 15:30:00 2026\nFrom: a@example.org\nTo: b@example.org\n\nHello.\n';
  assert.equal((await readAs(t, 'Inbox', letter)).format, 'mail');
});
