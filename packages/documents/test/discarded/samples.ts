/** Model-made exports. Each shows `Shown`, and keeps `UNSEEN` from its user. */
import { zipOf } from '../setting.ts';

const letter = (text: string, mark = 'Status: RO'): string =>
  `${mark}\nMessage-ID: <1@example.org>\nFrom: anna@example.org\nSubject: The mill\n\n${text} is the word.\n\n`;
const from = 'From 1@xxx Fri Apr 03 18:00:00 +0000 2026\n';
export const mbox = (mark?: string): string => from + letter('UNSEEN', mark) + from + letter('Shown');
const emlx = (text: string, flags: number): string =>
  `${letter(text).length}\n${letter(text)}<plist><dict><key>flags</key>\n<integer>${flags}</integer></dict></plist>\n`;

const said = (role: string, text: string, more = {}) => ({
  author: { role },
  content: { content_type: 'text', parts: [text] },
  recipient: 'all',
  ...more,
});

export function chatGpt(between: readonly unknown[], answer = 'Shown.'): string {
  const all = [null, said('system', ''), said('user', 'Which word?'), ...between, said('assistant', answer)];
  const mapping = Object.fromEntries(all.map((message, at) => [`n${at}`, { message, parent: `n${at - 1}` }]));
  return JSON.stringify([{ title: 'Words', mapping, current_node: `n${all.length - 1}` }]);
}

const withMessage = (role: string, more = {}) => ({ 'a.json': chatGpt([said(role, 'UNSEEN', more)]) });
const marked = (mark: string) => ({ Inbox: mbox(mark) });
const beside = (path: string, content = letter('UNSEEN')) => ({ [path]: content, 'z.txt': 'Shown.\n' });
const json = (value: unknown) => ({ 'a.json': JSON.stringify(value) });
const expunged = mbox('X-Mozilla-Status: 0009');
const sent = (ts: string, text: string) => ({ type: 'message', user: 'U1', ts, text });

export const exported: Readonly<
  Record<string, readonly [finding: string, files: Record<string, string | Uint8Array>]>
> = {
  'ChatGPT memory': ['memory note', withMessage('assistant', { recipient: 'bio' })],
  'ChatGPT call': ['tool message', withMessage('assistant', { recipient: 'dalle.text2im' })],
  'ChatGPT result': ['tool message', withMessage('tool')],
  'ChatGPT context': [
    'hidden text',
    withMessage('user', { weight: 0, metadata: { is_visually_hidden_from_conversation: true } }),
  ],
  'ChatGPT analysis': ['hidden text', withMessage('assistant', { channel: 'analysis' })],
  'ChatGPT citation': ['citation marks', { 'a.json': chatGpt([], 'Shown. \ue200cite\ue202UNSEEN\ue201') }],
  'Claude summary': [
    'memory note',
    json([
      { name: 'Shown words of a long title', summary: 'The user is UNSEEN. '.repeat(20), chat_messages: [] },
    ]),
  ],
  'Claude memory': [
    'memory note',
    beside('memories.json', '[{"conversations_memory": "The user is UNSEEN, and works at a mill."}]'),
  ],
  'Gmail spam': ['spam', marked('X-Gmail-Labels: Spam,Unread')],
  'Gmail with CRLF': ['spam', { 'a.mbox': mbox('X-Gmail-Labels: Spam').replaceAll('\n', '\r\n') }],
  'Gmail, folded': ['deleted mail', marked('X-Gmail-Labels: Opened,\n Bin')],
  'Gmail, encoded': ['draft', marked('X-Gmail-Labels: =?UTF-8?Q?Wichtig,Entw?=\n =?UTF-8?Q?=C3=BCrfe?=')],
  'Gmail in Japanese': ['deleted mail', marked('X-Gmail-Labels: ゴミ箱')],
  'Gmail without a sender': ['draft', { 'a.mbox': mbox('X-Gmail-Labels: Drafts').replace(/From: .*\n/, '') }],
  Thunderbird: ['deleted mail', { Inbox: expunged }],
  'Thunderbird without dates': ['deleted mail', { Inbox: expunged.replaceAll(from, 'From \n') }],
  'Thunderbird without an empty line': [
    'deleted mail',
    { Inbox: from + letter('Shown').slice(0, -1) + expunged },
  ],
  'Thunderbird IMAP': ['deleted mail', marked('X-Mozilla-Status2: 00200000')],
  'Thunderbird junk': ['spam', marked('X-Mozilla-Keys: junk')],
  'Thunderbird index': [
    'mail index',
    beside('Inbox.msf', '// <!-- <mdb:mork:z v="1.4"/> -->\n<(80=UNSEEN)>\n'),
  ],
  'mbox flags': ['deleted mail', marked('X-Status: AD')],
  'a junk mailbox': ['spam', beside('Junk', mbox())],
  'a deleted mailbox': ['deleted mail', beside('Trash-1.sbd/Work', mbox())],
  'an exported mailbox': ['draft', beside('Drafts.mbox/mbox', mbox())],
  'Outlook draft': ['draft', beside('a.eml', 'X-Unsent: 1\nSubject: The mill\n\nUNSEEN\n')],
  'Maildir flags': ['deleted mail', beside('cur/1.host;2,ST')],
  'Maildir folder': ['draft', beside('INBOX.Entw&APw-rfe/cur/1.host')],
  'Apple Mail': [
    'spam',
    { '1.emlx': emlx('UNSEEN', 2 ** 33 + 2 ** 24), '2.emlx': emlx('Shown', 2 ** 33 + 1) },
  ],
  Slack: [
    'deleted text',
    {
      'a.zip': zipOf({
        'users.json': '[]',
        'notes/2026-04-03.json': JSON.stringify([
          sent('1.0', 'UNSEEN'),
          sent('2.0', 'Shown'),
          { subtype: 'message_deleted', deleted_ts: '1.0' },
        ]),
      }),
    },
  ],
  Simplenote: [
    'trashed note',
    json({
      activeNotes: [{ content: 'Shown' }],
      trashedNotes: [{ content: 'UNSEEN' }, { content: 'UNSEEN too' }],
    }),
  ],
  'Standard Notes': [
    'trashed note',
    json({ items: [{ content: { text: 'UNSEEN', trashed: true } }, { content: { text: 'Shown' } }] }),
  ],
  'only trashed records': ['trashed note', beside('a.jsonl', '{"isTrashed": true, "text": "UNSEEN"}\n')],
  Joplin: ['trashed note', beside(`${'a'.repeat(32)}.md`, 'UNSEEN\n\ndeleted_time: 1746393600000\ntype_: 1')],
  WordPress: [
    'unpublished posts or spam',
    beside(
      'a.xml',
      '<rss><wp:wxr_version>1.2</wp:wxr_version><item>UNSEEN<wp:status><![CDATA[trash]]></wp:status></item></rss>',
    ),
  ],
  'flat OpenDocument': [
    'deleted text',
    {
      'a.fodt': `<?xml version="1.0"?><office:text><text:tracked-changes>UNSEEN</text:tracked-changes><text:p>${'Shown is the word of the day. '.repeat(20)}</text:p></office:text>`,
    },
  ],
};
