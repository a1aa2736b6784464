import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { readFiles } from '../setting.ts';

const letter = (text: string, header = 'X-Mozilla-Status: 0001'): string =>
  `${header}\nFrom: ada@example.org\nMessage-ID: <1@example.org>\n\n${text}\n`;
const mbox = (...letters: readonly string[]): string =>
  letters.map((each) => `From - Fri Apr 03 18:00:00 2026\n${each}\n`).join('');
const emlx = (text: string): string =>
  `${letter(text).length}   \n${letter(text)}<?xml version="1.0"?>\n<plist/>\n`;
const labeled = (text: string, labels: string): string => letter(text, `X-Gmail-Labels: ${labels}`);

const gmail = mbox(
  labeled('Mine.', 'Archived,Sent,Opened'),
  labeled('Theirs.', 'Inbox,Sent by Ada'),
  labeled('Mine, in French.', '=?UTF-8?Q?Messages_envoy=C3=A9s,Ouvert?='),
  labeled('Mine, in German.', 'Wichtig,\n Gesendet'),
  labeled('Discarded.', 'Trash,Sent'),
  labeled('Anybody’s.', 'Archived'),
);

test("a peer keeps what Gmail's labels mark as sent, and counts the rest", async (t) => {
  for (const content of [gmail, gmail.replaceAll('\n', '\r\n'), gzipSync(gmail)]) {
    const { texts, reasons } = await readFiles(t, { 'Sent.mbox': content });
    assert.deepEqual(texts, ['Mine.\n', 'Mine, in French.\n', 'Mine, in German.\n']);
    assert.deepEqual(reasons, [
      'only its received mail: 1 of 5',
      'only its mail of which no label or mailbox shows that you sent it: 1 of 5',
    ]);
  }
  assert.equal((await readFiles(t, { 'a.mbox': gmail }, { sentMail: false })).texts.length, 5);
});

const layouts: readonly ((mailbox: string, text: string) => readonly [string, string])[] = [
  (mailbox, text) => [`Local Folders/${mailbox}`, mbox(letter(text))],
  (mailbox, text) => [`[Gmail].sbd/${mailbox}-1`, mbox(letter(text))],
  (mailbox, text) => [`${mailbox}.sbd/2026`, mbox(letter(text))],
  (mailbox, text) => [`${mailbox}.mbox/mbox`, mbox(letter(text))],
  (mailbox, text) => [`${mailbox}.mbox/Data/Messages/1.emlx`, emlx(text)],
  (mailbox, text) => [`${mailbox}/cur/1:2,S`, letter(text)],
  (mailbox, text) => [`${mailbox}/1.eml`, letter(text)],
];

test('a peer goes by the mailbox of Thunderbird, Apple Mail, Maildir and single letters', async (t) => {
  for (const layout of layouts)
    for (const sent of ['Sent Messages', 'Envoy&AOk-s', 'Отправленные']) {
      const files = Object.fromEntries([layout(sent, 'Mine.'), layout('INBOX', 'Theirs.')]);
      const { texts, reasons, report } = await readFiles(t, files);
      assert.deepEqual(
        [texts, reasons, Object.keys(report.formats)],
        [['Mine.\n'], ['contains only received mail'], ['mail']],
        Object.keys(files).join(),
      );
    }
});

test('a peer leaves out mail of an unknown sender, whatever would read it, and no other file', async (t) => {
  const files = {
    '1.eml': letter('Theirs.'),
    '2.eml': 'Theirs, without a header.',
    'Inbox.mbox/Attachments/1/report.txt': 'Theirs, attached.',
    'Sent/marked': `\ufeff${gmail}`,
    'note.txt': 'A note.\n',
    'sent.eml': labeled('Mine.', 'Sent'),
  };
  for (const options of [{}, { include: ['*'] }, { units: {} }]) {
    const { texts, reasons } = await readFiles(t, files, options);
    assert.deepEqual(texts, ['A note.\n', 'Mine.\n']);
    assert.match(
      reasons[0] ?? '',
      /^contains only mail of which no label .*: put your own into a folder named Sent$/,
    );
  }
});

test('an .emlx file stays plain text for hashes and privacy budgets', async (t) => {
  for (const options of [
    { isAsReleased: true, units: {} },
    { units: {}, sentMail: false },
  ])
    assert.match((await readFiles(t, { '1.emlx': emlx('Mine.') }, options)).texts.join(), /<plist/);
});
