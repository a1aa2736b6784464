import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import { type Block, textOfBlocks } from '../../src/content/blocks.ts';
import { Findings } from '../../src/content/findings.ts';
import { findingsMax } from '../../src/defaults.ts';
import { RowCheck } from '../../src/formats/row-check.ts';
import type { Texts } from '../../src/formats/texts.ts';
import type { DocumentsReport } from '../../src/report.ts';
import { overlapBytes } from '../../src/secrets/defaults.ts';
import { withoutSecrets } from '../../src/secrets/filter.ts';
import type { SourceFile } from '../../src/source/source-file.ts';
import { pdfOf } from '../formats/pdf-files.ts';
import { textAt } from '../pdf/setting.ts';
import { jsonLinesOf, readFiles } from '../setting.ts';

const named = ({ findings = [] }: DocumentsReport): string[] =>
  findings.map(
    ({ path, where, what, isLeftOut }) =>
      `${basename(path)}, ${where}: ${what}${isLeftOut ? '' : ' (flagged)'}`,
  );

async function filterParts(parts: readonly Texts[]) {
  const findings = new Findings();
  const options = { findings, rows: new RowCheck(), units: {} };
  const all = await Array.fromAsync(withoutSecrets(parts, options, { name: 'note.md' } as SourceFile));
  return {
    text: all.map(({ bytes }) => bytes).join(''),
    identity: all.map(({ bytes, identity }) => identity ?? bytes).join(''),
    blocks: all.flatMap(({ blocks = [] }) => blocks),
    places: findings.listed.map(({ where }) => where),
  };
}

const key = [
  '-----BEGIN OPENSSH PRIVATE KEY-----',
  'SECRET77'.repeat(8),
  '-----END OPENSSH PRIVATE KEY-----',
];
const home = `---
title: "Café notes"
date created: 2024-03-01
door-code: SECRET77
---

<!-- SECRET77

over two paragraphs -->

The wifi password is SECRET77-otter.

The plumber %% SECRET77 %% answers on +1 202 555 0142 <!-- SECRET77 -->.

Card for the bills: 4111 1111 1111 1111, PIN 0000 (SECRET77).

%% SECRET77 %%
[//]: # (SECRET77)
The end.
`;

test('a note loses its credentials and hidden text, which are named by their original lines', async (t) => {
  const { texts, report } = await readFiles(
    t,
    { 'home.md': home.replaceAll('\n', '\r\n') },
    { contactDetails: true },
  );
  assert.deepEqual(texts, ['# Café notes\n\nThe plumber answers on +1 202 555 0142.\n\nThe end.\n']);
  assert.deepEqual(
    named(report).map((each) => each.replace('home.md, line ', '')),
    [
      '1: front matter',
      '7: comment',
      '11: password',
      '13: comment',
      '13: phone number (flagged)',
      '13: comment',
      '15: card number',
      '15: PIN',
      '17: comment',
      '18: comment',
    ],
  );
  assert.doesNotMatch(JSON.stringify(report), /SECRET/);
});

test('a file that is included on purpose keeps everything, and is flagged', async (t) => {
  const text = home.replace('date', 'private: true\ndate');
  const { texts, report } = await readFiles(t, { 'home.md': text }, { include: ['home.md'] });
  assert.deepEqual([texts, report.findingCounts], [[text], { leftOut: 0, flagged: 11 }]);
});

test('Markdown loses hidden HTML elements', async (t) => {
  const text =
    'Rent <span hidden>SECRET77</span> is due.\n\n<div style="display: none">\nSECRET77\n</div>\n\nThe end.\n';
  const { texts, report } = await readFiles(t, { 'a.md': text });
  assert.deepEqual(texts, ['Rent is due.\n\nThe end.\n']);
  assert.deepEqual(named(report), ['a.md, line 1: hidden text', 'a.md, line 3: hidden text']);
});

test('Markdown keeps what only looks hidden', async (t) => {
  const text =
    '---\nA motto\n---\nWrite `<!-- a -->` or ``%% b %%``.\n\n```html\n<!-- c -->\n```\n\nOr:\n\n    <!-- d -->\n\nIt is 50%% or 60%%, and <!-- opens one.\n';
  const { texts, report } = await readFiles(t, { 'syntax.md': text });
  assert.deepEqual([texts, named(report)], [[text], []]);
});

test('private files are skipped with a reason, and a page about passwords is not', async (t) => {
  const policy = '# Passwords\n\nChoose a long one, and never use it twice.\n';
  const { texts, reasons, report } = await readFiles(t, {
    'a/export.csv': 'name,url,username,password,note\nsite,https://example.org/,owner,SECRET77,\n',
    'b/diary.md': '---\npublish: false\nprivate: true\n---\nThe doctor called about SECRET77.\n',
    'c/old.json': '{"isTrashed": true, "textContent": "The cash is under SECRET77.", "title": "Old"}',
    'd/passwords.txt': 'bank owner\nSECRET\n',
    'e/recovery-codes.txt': 'SECRET-11111\n22222-33333\n',
    'f/id_ed25519': `${key.join('\n')}\n`,
    'g/prod.env': 'MAPS=SECRET\n',
    'h/passwords.md': policy,
  });
  assert.deepEqual(texts, [policy]);
  assert.deepEqual(named(report), [
    'export.csv, whole file: list of credentials',
    'diary.md, whole file: note marked as private',
    'old.json, whole file: trashed note',
    'passwords.txt, whole file: list of credentials',
    'recovery-codes.txt, whole file: list of credentials',
    'id_ed25519, line 1: private key',
    'prod.env, whole file: environment file',
  ]);
  assert.equal(reasons[1], 'note marked as private. Hint: Pass `--include` to train on it');
  assert.doesNotMatch(JSON.stringify(report), /SECRET/);
});

test('records are named by their number, and a malformed one is not quoted', async (t) => {
  const records = ['One.', '', 'Three. My PIN is 4821.', 'password: SECRET77', 'Five.'].map((text) => ({
    text,
  }));
  const { texts, report } = await readFiles(t, {
    'a.jsonl': `${jsonLinesOf(records)}{"password": SECRET77}\n`,
  });
  assert.deepEqual(texts, ['One.', 'Three.', 'Five.']);
  assert.deepEqual(named(report), ['a.jsonl, record 3: PIN', 'a.jsonl, record 4: password']);
  assert.equal(report.documents, 3);
  assert.doesNotMatch(JSON.stringify(report), /SECRET/);
});

test('a conversation loses the sentence, or the exchange if a turn has nothing else', async (t) => {
  const chat = (...said: string[]) =>
    said.map((content, at) => ({ role: at % 2 ? 'assistant' : 'user', content }));
  const call = { function: { name: 'login', arguments: '{"password":"SECRET77"}' } };
  const conversations = [
    chat('Hi. My PIN is 4821.', 'Hello.', 'What is the wifi password?', 'SECRET77', 'Thanks.', 'Bye.'),
    [...chat('Log in.'), { role: 'assistant', content: '', tool_calls: [call] }],
    [...chat('Well?'), { role: 'assistant', content: 'No.', reasoning_content: 'The PIN is 4821. Refuse.' }],
    chat('How do I change my PIN?', 'At any machine.'),
  ];
  const { texts, turns } = await readFiles(t, {
    'a.jsonl': jsonLinesOf(conversations.map((messages) => ({ messages }))),
  });
  assert.deepEqual(turns, [
    chat('Hi.', 'Hello.', 'Thanks.', 'Bye.'),
    [...chat('Well?'), { role: 'assistant', content: 'No.', reasoning: 'Refuse.' }],
    conversations[3],
  ]);
  assert.doesNotMatch(texts.join(), /SECRET|4821/);
});

test('a chat export is filtered', async (t) => {
  const said = ['A: Are you in?', 'B: Yes. The password is SECRET77', 'A: Thanks', 'B: Bye'];
  const chat = said.map((line, at) => `25/03/2024, 10:0${at} - ${line}\n`).join('');
  const { texts, report } = await readFiles(t, { 'chat.txt': chat }, { speaker: 'B' });
  assert.deepEqual(texts, ['user: Are you in?\n\nassistant: Yes.\n\nuser: Thanks\n\nassistant: Bye\n']);
  assert.deepEqual([named(report), report.speakers?.length], [['chat.txt, conversation 1: password'], 1]);
});

test('pages, mailboxes and the password columns of tables are filtered', async (t) => {
  const email = (body: string) =>
    `From a Mon Mar 25 10:00:00 2024\nFrom: a@example.org\nX-Gmail-Labels: Sent\nMessage-ID: <1>\n\n${body}\n\n`;
  const { texts, report } = await readFiles(t, {
    'a.html':
      '<html><table><tr><th>Site<th>Password<th>Note<tr><td>Bank<td>sunflower<td>Joint</table></html>',
    'b.mbox': ['PIN: 4821', 'Come in. The PIN is 4821.'].map(email).join(''),
    'c.csv': 'Site,Password\nBank,purple horse battery staple lamp otter moss sunflower\n',
  });
  assert.deepEqual(texts, ['Site: Bank; Note: Joint\n', 'Come in.\n']);
  assert.deepEqual(named(report), [
    'a.html, paragraph 1: password',
    'b.mbox, email 1: PIN',
    'b.mbox, email 2: PIN',
  ]);
});

test('a column of credentials is filtered although nothing marks its header', async (t) => {
  const page = (...rows: string[]) =>
    `<html><table>${rows.map((row) => `<tr><td>${row.replaceAll(',', '<td>')}`).join('')}</table></html>`;
  const cells = ['Site', 'Password', 'Shop', 'sunflower'];
  const { texts } = await readFiles(t, {
    'a.html': page('Accounts', 'Site,User,Password', 'Bank,owner,sunflower', 'Mail,,SECRET77'),
    'b.html': page('Card,PIN', 'Fuel,4821'),
    'c.html': page('Password,sunflower', 'Room,Attic'),
    'd.pdf': pdfOf([cells.map((text, at) => textAt(at % 2 ? 250 : 50, at < 2 ? 700 : 675, text)).join('')]),
  });
  assert.deepEqual(texts, [
    'Accounts\n\nSite: Bank; User: owner\nSite: Mail\n',
    'Card: Fuel\n',
    'Room: Attic\n',
    'Site: Shop\n',
  ]);
});

test('a notebook loses the comments of its text, and keeps its code', async (t) => {
  const cells = [
    { cell_type: 'markdown', source: 'Rent is due. <!-- SECRET77 -->' },
    { cell_type: 'code', source: '%%time\nrent()' },
  ];
  const { texts } = await readFiles(t, { 'a.ipynb': JSON.stringify({ cells }) });
  assert.deepEqual(texts, ['Rent is due.\n\n```\n%%time\nrent()\n```\n']);
});

test('blocks are filtered across their borders and those of their parts', async () => {
  const paragraphs = (...texts: string[]): Block[] => texts.map((text) => ({ kind: 'paragraph', text }));
  const parts = [
    paragraphs('One. The PIN is 4821.', ...key, 'Password:'),
    paragraphs('SECRET77', 'Two.'),
  ].map((blocks, at) => ({
    bytes: Buffer.from(textOfBlocks(blocks)),
    blocks,
    identity: `${at}`,
    isContinued: true,
  }));
  assert.deepEqual(await filterParts(parts), {
    text: 'One.\n\nPassword:\n\nTwo.\n',
    identity: '01',
    blocks: paragraphs('One.', 'Password:', 'Two.'),
    places: ['paragraph 1', 'paragraph 2', 'paragraph 6'],
  });
});

test('the borders of chunks change nothing', async () => {
  const long = 'Die Mühle steht leer.\n\n'.repeat(overlapBytes / 4);
  const table = `| Site | Password |\n|-|-|\n${`| ${'shop '.repeat(200)}| SECRET77 |\n`.repeat(90)}`;
  const short = `Come in. The password is\nSECRET77. Sit down.\n\n${key.join('\n')}\n\n`.repeat(700);
  const text = `${long}<!--\n${long}SECRET -->\n\n~~~\n${long}<!-- code -->\n~~~\n\n${table}\n${short}End\n`;
  const bytes = Buffer.from(text);
  const whole = await filterParts([{ bytes }]);
  assert.doesNotMatch(whole.text, /SECRET/);
  assert.match(whole.text, /<!-- code -->/);
  assert.deepEqual([whole.identity, whole.places[0]], [text, `line ${long.split('\n').length}`]);
  for (const size of [997, 70_001, 100_003]) {
    const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) => ({
      bytes: bytes.subarray(at * size, (at + 1) * size),
      isContinued: true,
    }));
    assert.deepEqual(await filterParts(chunks), whole);
  }
});

test('findings are all counted, and contact details do not displace credentials from the list', async (t) => {
  const { report } = await readFiles(t, { 'a.txt': `${'Write to a@example.org.\n'.repeat(300)}PIN: 4821\n` });
  assert.deepEqual(report.findingCounts, { leftOut: 301, flagged: 0 });
  assert.deepEqual(named(report).slice(findingsMax.file), ['a.txt, line 301: PIN']);
});

test('a password export is known below a title and with spaces, and so is a file of keys', async (t) => {
  const sentence = 'The form asks for a name, url, password, and nothing else.';
  const { texts, report } = await readFiles(t, {
    'a.csv':
      'Export\n\nname, url, password, note\nsite, https://example.org/, SECRET77, The first pet was a gray otter\n',
    'b.csv': `text\n"${sentence}"\n`,
    credentials: '[default]\naws_secret_access_key = SECRET77-not-a-real-key\n',
  });
  assert.deepEqual(texts, [sentence]);
  assert.deepEqual(named(report), [
    'a.csv, whole file: list of credentials',
    'credentials, whole file: list of credentials',
  ]);
});

test('hidden text displaces no credential from the list of a file or a folder', async (t) => {
  const note = (at: number) => [
    `${at}.md`,
    `Note ${at}.\n${'<!-- a -->\n'.repeat(findingsMax.file)}PIN: 4821\n`,
  ];
  const length = findingsMax.report / findingsMax.file + 1;
  const { report } = await readFiles(t, Object.fromEntries(Array.from({ length }, (_, at) => note(at))));
  const count = (kind: string) => report.findings?.filter(({ what }) => what === kind).length;
  assert.deepEqual([count('PIN'), count('comment')], [length, findingsMax.report]);
});
