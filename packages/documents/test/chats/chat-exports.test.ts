import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { conversationsIn } from '../../src/chats/exchanges.ts';
import { stampOf, timesOf } from '../../src/chats/whatsapp-stamps.ts';
import { chatBytesMax } from '../../src/defaults.ts';
import { readTexts } from '../../src/read-texts.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { readFiles, zipOf } from '../setting.ts';

/** Who writes what, and in which minute after 23:50 on 1 May 2025. */
const script = [
  ['Ada', 'Where is the flour?', 0],
  ['Cem', 'I need it, too.', 1],
  ['Ben Miller', 'In the loft above the wheel.', 12],
  ['Ben Miller', 'Mind the step:\nit is loose.', 13],
  ['Ada', 'Thanks!', 14],
  ['Cem', 'Is the mill open?', 900],
  ['Ben Miller', 'Until six.', 901],
] as const;
const expected = [
  [
    { role: 'user', content: 'Where is the flour?\nI need it, too.' },
    { role: 'assistant', content: 'In the loft above the wheel.\nMind the step:\nit is loose.' },
  ],
  [
    { role: 'user', content: 'Is the mill open?' },
    { role: 'assistant', content: 'Until six.' },
  ],
];
const dateOf = (minute: number): Date => new Date(Date.UTC(2025, 4, 1, 23, 50 + minute));
const isoOf = (minute: number): string => dateOf(minute).toISOString().slice(0, 19);

const telegram = {
  name: 'Mill',
  type: 'private_group',
  messages: [
    { type: 'service', date: isoOf(0), actor: 'Ada', action: 'create_group', text: '' },
    ...script.map(([from, text, minute], id) => ({
      id,
      type: 'message',
      date: isoOf(minute),
      from,
      from_id: `user${from.charCodeAt(0)}`,
      text: [text.slice(0, 3), { type: 'bold', text: text.slice(3) }],
    })),
    { type: 'message', date: isoOf(902), from: 'Ben Miller', forwarded_from: 'News', text: 'Rain tomorrow.' },
  ],
};
const discord = {
  guild: { name: 'Mill' },
  channel: { name: 'general' },
  messages: [
    ...script.map(([nickname, content, minute]) => ({
      type: 'Default',
      timestamp: `${isoOf(minute)}+00:00`,
      content,
      author: { name: nickname.slice(0, 3).toLowerCase(), nickname },
    })),
    {
      type: 'ChannelPinnedMessage',
      timestamp: isoOf(902),
      content: 'Pinned a message.',
      author: { name: 'ben', nickname: 'Ben Miller' },
    },
  ],
};
const discordTable = [
  'AuthorID,Author,Date,Content,Attachments,Reactions',
  ...script.map(([name, text, minute]) => `"1","${name}","${isoOf(minute)}+00:00","<@31> ${text}","",""`),
  `"1","Ben Miller","${isoOf(902)}+00:00","Pinned a message.","",""`,
].join('\r\n');
const slackDay = (day: number): string =>
  JSON.stringify([
    {
      type: 'message',
      subtype: 'channel_join',
      user: 'UB',
      text: '<@UB> has joined',
      ts: `${+dateOf(0) / 1_000}.000000`,
    },
    ...script
      .filter(([, , minute]) => dateOf(minute).getUTCDate() === day)
      .map(([name, text, minute]) => ({
        type: 'message',
        user: `U${name[0]}`,
        text,
        ts: `${+dateOf(minute) / 1_000}.000100`,
      })),
  ]);
const slack = {
  'users.json': JSON.stringify(
    ['Ada', 'Ben Miller', 'Cem'].map((name) => ({ id: `U${name[0]}`, profile: { real_name: name } })),
  ),
  'channels.json':
    '[{"name": "general", "purpose": {"value": "All that the people of the mill talk about"}}]',
  'general/2025-05-01.json': slackDay(1),
  'general/2025-05-02.json': slackDay(2),
};

const stampIn = (locale: string, minute: number, isIos = false): string =>
  dateOf(minute).toLocaleString(locale, {
    timeZone: 'UTC',
    dateStyle: 'short',
    timeStyle: isIos ? 'medium' : 'short',
  });
const android = (locale: string): string =>
  [
    `${stampIn(locale, 0)} - Ada changed the subject to "Mill: news"`,
    ...script.map(
      ([name, text, minute]) =>
        `${stampIn(locale, minute)} - ${name === 'Cem' ? '+00 000 0000000' : name}: ${text}`,
    ),
    ...[
      '<Media omitted>',
      'This message was deleted',
      'IMG-20250502-WA0001.jpg (file attached)',
      '@000000000000',
    ].map((text) => `${stampIn(locale, 902)} - Ben Miller: ${text}`),
  ].join('\n');
const ios = (locale: string): string =>
  [
    `[${stampIn(locale, 0, true)}] Mill: \u200eMessages and calls are end-to-end encrypted.`,
    ...script.map(
      ([name, text, minute]) =>
        `[${stampIn(locale, minute, true)}] ~\u202f${name}: ${text} \u200e<This message was edited>`,
    ),
    `\u200e[${stampIn(locale, 902, true)}] Ben Miller: \u200eimage omitted`,
  ].join('\r\n');

const exports = [
  ['Telegram', { 'result.json': JSON.stringify(telegram) }],
  [
    'Telegram',
    { 'result.json': JSON.stringify({ about: '', chats: { list: [{ messages: [] }, telegram] } }, null, 1) },
  ],
  ['Discord', { 'general.json': JSON.stringify(discord, null, 1) }],
  ['Slack', slack],
  ['Slack', { 'export.zip': zipOf(slack) }],
  ['WhatsApp', { 'a.txt': android('de') }],
  ['WhatsApp', { 'a.zip': zipOf({ 'photo.jpg': 'x', '_chat.txt': ios('en-GB') }) }],
  ['Discord', { 'general.csv': discordTable }],
  [
    'Discord',
    {
      'edited.csv': `Mill\n${discordTable.replace('AuthorID,Author', 'author,Author ID').replace(/^("1"),(".*?")/gm, '$2,$1')}`,
    },
  ],
] as const;

const ben = { speaker: 'Ben Miller' };

test('all exports give the same conversations, without times, names and service messages', async (t) => {
  for (const [format, files] of exports) {
    const { turns, texts, reasons, report } = await readFiles(t, files, ben);
    assert.deepEqual([Object.keys(report.formats), turns, reasons], [[format], expected, []]);
    assert.equal(texts[1], 'user: Is the mill open?\n\nassistant: Until six.\n');
    assert.deepEqual(
      report.speakers?.map(({ learned, count }) => [learned, count]),
      [['Ben Miller', 3]],
    );
  }
});

test('WhatsApp is read in the usual locales, on Android and iOS', async (t) => {
  const locales =
    'en-US en-GB en-IN en-CA de fr es es-MX pt-BR it nl sv fi pl ru tr id hu el bg hi ar-EG he ja ko zh-CN zh-TW';
  for (const locale of locales.split(' '))
    for (const write of [android, ios])
      assert.deepEqual((await readFiles(t, { 'a.txt': write(locale) }, ben)).turns, expected, write(locale));
});

test('timesOf finds the order of day and month, and the half of the day', () => {
  const minutes = (...stamps: string[]): number => {
    const [first = 0, last = 0] = timesOf(stamps.flatMap((stamp) => stampOf(`${stamp} - Ada: hi`) ?? []));
    return (last - first) / 60_000;
  };
  assert.equal(minutes('5/1/25, 11:59 PM', '5/2/25, 12:01 AM'), 2);
  assert.equal(minutes('1/5/25, 11:59 a. m.', '1/5/25, 1:01 p. m.'), 62);
  assert.equal(minutes('31/01/2025, 23:59', '01/02/2025, 00:01'), 2);
});

test('logs and diaries are no chats', async (t) => {
  for (const text of [
    '2025-05-01 10:00:00 - wheel: started\n2025-05-01 10:00:01 - stone: started\n',
    '[01/05/25 10:00:00] INFO: started\n[01/05/25 10:00:01] ERROR: stopped\n',
    '01.05.25, 10:00 - Went to the mill.\n01.05.25, 12:00 - Lunch: soup.\n',
  ])
    assert.deepEqual((await readFiles(t, { 'a.txt': text })).texts, [text]);
});

test('speaker chooses the assistant; a name that is unknown lists the names', async (t) => {
  const thanks = [
    [
      { role: 'user', content: `I need it, too.\n${expected[0]?.[1]?.content}` },
      { role: 'assistant', content: 'Thanks!' },
    ],
  ];
  for (const [, files] of exports) {
    const { turns, reasons } = await readFiles(t, files, { speaker: ' ada' });
    assert.deepEqual(
      [turns, reasons],
      [thanks, ['only its messages by the speaker that are not replies: 1 of 2']],
    );
    const unknown = await readFiles(t, files, { speaker: 'Eve' });
    assert.match(
      unknown.reasons.join(),
      /^no speaker "Eve"; there are: "Ben Miller", "(Cem|\+00 000 0000000)", "Ada"$/,
    );
  }
  const learnedOf = async (files: (typeof exports)[number][1], speaker: string) =>
    (await readFiles(t, files, { speaker })).report.speakers?.[0]?.learned;
  assert.equal(await learnedOf(exports[2][1], '@ben'), 'Ben Miller');
  assert.equal(await learnedOf(exports[5][1], '+000000000000'), '+00 000 0000000');
});

test("a model that learns all that it reads gets only the speaker's messages", async (t) => {
  for (const [, files] of exports) {
    const { texts } = await readFiles(t, files, { speaker: 'Ada', learnsAll: true });
    assert.deepEqual(texts, ['Where is the flour?', 'Thanks!']);
  }
});

test('the default speaker is the owner of the export, where it shows one', async (t) => {
  const account = { personal_information: { user_id: 65 }, chats: { list: [telegram] } };
  const ofTwo = android('de').replaceAll('+00 000 0000000', 'Ada');
  const files = {
    'result.json': JSON.stringify(account),
    'WhatsApp Chat with Ben Miller.txt': `${ofTwo}\n${stampIn('de', 903)} - Ada: Good.`,
  };
  assert.deepEqual(
    (await readFiles(t, files)).report.speakers?.map(({ learned }) => learned),
    ['Ada', 'Ada'],
  );
});

test('an unpacked export of an iPhone has the owner of its ZIP, and a chat without an owner is skipped', async (t) => {
  const chat = `${ios('de').replaceAll('Cem', 'Ada')}\r\n[${stampIn('de', 903, true)}] Ada: Good.`;
  const chosenIn = async (files, options = {}) =>
    (await readFiles(t, files, options)).report.speakers?.map((each) => each.learned);
  const unpacked = { 'WhatsApp Chat - Ben Miller/_chat.txt': chat };
  for (const files of [unpacked, { 'WhatsApp Chat - Ben Miller.zip': zipOf({ '_chat.txt': chat }) }])
    assert.deepEqual(await chosenIn(files), ['Ada']);
  const { texts, reasons } = await readFiles(t, { 'For Ben Miller/_chat.txt': chat });
  assert.deepEqual([texts, reasons], [[], ['a chat whose owner is unknown; there are: "Ben Miller", "Ada"']]);
  assert.deepEqual(await chosenIn({ '_chat.txt': chat }, { speaker: 'Ada' }), ['Ada']);
});

test('a chat without the named speaker lists its own, and a speaker may have several names', async (t) => {
  const files = { 'a.txt': android('de').replaceAll('Ben Miller', 'Benny'), ...exports[0][1] };
  const { left } = (await readFiles(t, files, { speaker: 'Benny' })).report;
  assert.deepEqual(
    left.map(({ speakers }) => speakers),
    [['Ben Miller', 'Cem', 'Ada']],
  );
  files['a.txt'] += `\n${stampIn('de', 903)} - Benny: Or seven.`;
  const { speakers } = (await readFiles(t, files, { speaker: 'Benny\nBen Miller' })).report;
  assert.deepEqual(
    speakers?.map(({ learned }) => learned),
    ['Benny', 'Ben Miller'],
  );
});

test("Discord's CSV shows the owner of direct messages, and stays a table where it was named or hashed as one", async (t) => {
  const files = { 'Direct Messages - Ben Miller [1].csv': discordTable.replaceAll('Cem', 'Ada') };
  assert.equal((await readFiles(t, files)).report.speakers?.[0]?.learned, 'Ada');
  for (const options of [{ field: 'Content' }, { units: {} }])
    assert.deepEqual(Object.keys((await readFiles(t, files, options)).report.formats), ['table']);
});

test('a channel of Slack is read with the names of its export, and again for another speaker or day', async (t) => {
  const folder = temporaryFolder(t);
  mkdirSync(join(folder, 'general'));
  for (const [name, content] of Object.entries(slack)) writeFileSync(join(folder, name), content);
  const first = new MemoryTaker();
  await readTexts([join(folder, 'general')], first, { speaker: 'Ben Miller' });
  const readAgain = async (speaker: string): Promise<number> => {
    const taker = new MemoryTaker(first.kept);
    await readTexts([join(folder, 'general')], taker, { speaker });
    return taker.pieces.length;
  };
  assert.deepEqual([first.pieces.length, await readAgain('Ben Miller'), await readAgain('Ada')], [2, 0, 1]);
  writeFileSync(join(folder, 'general/2025-05-03.json'), '[]');
  assert.equal(await readAgain('Ben Miller'), 2);
});

test('a reply follows the message that it quotes, however late it is', async (t) => {
  const late = {
    type: 'message',
    date: isoOf(5_000),
    from: 'Ben Miller',
    reply_to_message_id: 0,
    text: 'It is gone.',
  };
  const { texts } = await readFiles(
    t,
    {
      'a.json': JSON.stringify({ messages: [...telegram.messages, late] }),
    },
    ben,
  );
  assert.equal(texts.at(-1), 'user: Where is the flour?\n\nassistant: It is gone.\n');
});

test('an export with one author is text, and none is read where records count for themselves', async (t) => {
  const channel = JSON.stringify({
    messages: telegram.messages.filter((each) => 'from' in each && each.from === 'Ada'),
  });
  assert.deepEqual((await readFiles(t, { 'a.json': channel })).texts, ['Where is the flour?', 'Thanks!']);
  assert.match(
    (await readFiles(t, exports[0][1], { units: {} })).reasons.join(),
    /^a chat export, .*differential privacy/,
  );
});

test('conversationsIn gives short conversations that alternate, with the right voices and no message twice', async () => {
  const written = fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c'), fc.nat(300), fc.nat(200)), {
    maxLength: 80,
    size: 'max',
  });
  await fc.assert(
    fc.property(written, (all) => {
      let timeMs = 0;
      const chat = all.map(([name, length, minutes], at) => {
        timeMs += 60_000 * minutes;
        return { author: { name }, text: `${name}${at} ${'x'.repeat(length)}`, timeMs };
      });
      const { conversations } = conversationsIn(chat, 'a');
      for (const turns of conversations) {
        assert.ok(turns.reduce((sum, { content }) => sum + content.length, 0) <= chatBytesMax);
        assert.match(turns.map(({ role }) => role).join(''), /^(userassistant)+$/);
        for (const { role, content } of turns)
          assert.doesNotMatch(content, role === 'user' ? /^a/m : /^[bc]/m);
      }
      const lines = conversations.flat().flatMap(({ content }) => content.split('\n'));
      assert.deepEqual(
        lines,
        chat.map(({ text }) => text).filter((text) => lines.includes(text)),
      );
    }),
  );
});

test('the attachments of an unpacked chat are skipped, unless they are included', async (t) => {
  const sent = ['ios/00000003-will.md', 'WhatsApp Chat with Ben/will.md', 'DOC-20260102-WA0001.md'];
  sent.push('telegram/files/will.md', 'general.json_Files/will.md');
  const files = {
    'ios/_chat.txt': ios('de'),
    'WhatsApp Chat with Ben/WhatsApp Chat with Ben.txt': android('de'),
    'telegram/result.json': '{}',
    'general.json': '{}',
    'files/own.md': 'Mine.',
    ...Object.fromEntries(sent.map((name) => [name, `Theirs, in ${name}`])),
  };
  const countsWith = async (options) => {
    const { texts } = await readFiles(t, files, { speaker: 'Ada', ...options });
    return ['Mine', 'Theirs'].map((word) => texts.filter((text) => text.startsWith(word)).length);
  };
  assert.deepEqual(await countsWith({}), [1, 0]);
  assert.deepEqual(await countsWith({ include: ['*.md'] }), [1, sent.length]);
});
