import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFiles } from '../setting.ts';

type Line = (name: string, text: string, minute: number) => string;

const logOf = (line: Line, first = 'Ada'): string =>
  Array.from({ length: 8 }, (_, n) =>
    n % 2 ? line('Ben', 'In the shed.', 10 + n) : line(first, `Where is box ${n}?`, 10 + n),
  ).join('\n');

const phone = '+1 202 555 0143';

test('WhatsApp is read with the time first, and with the hours of Canadian French', async (t) => {
  for (const stamp of [
    '14:M 23/10/2026 -',
    '14:M, 23/10/2026 -',
    '[14:M:07 23/10/26]',
    '[2:M PM, 10/23/2026]',
    '2026-10-23, 14 h M -',
    '[2026-10-23 14 h M min 07 s]',
  ]) {
    const log = logOf((name, text, minute) => `${stamp.replace('M', minute)} ${name}: ${text}`, phone);
    const { texts } = await readFiles(t, { 'a.txt': log }, { speaker: 'Ben' });
    assert.match(texts.join(), /^user: Where is box 0\?\n\nassistant: In the shed\./, stamp);
  }
});

const others: Record<string, Line> = {
  'irc.log': (name, text, m) => `[14:${m}] <${name.toLowerCase()}> ${text}`,
  'line.txt': (name, text, m) => `14:${m}\t${name}\t${text}`,
  'kakao.txt': (name, text, m) => `[${name}] [오후 2:${m}] ${text}`,
  'kakao-phone.txt': (name, text, m) => `2026년 10월 23일 오후 2:${m}, ${name} : ${text}`,
  'signal.md': (name, text, m) => `[2026-10-23 14:${m}:00] ${name}: ${text}`,
  'pidgin.txt': (name, text, m) => `(2:${m}:00 PM) ${name}: ${text}`,
  'zoom.txt': (name, text, m) => `14:${m}:00 From ${name} to Everyone:\n\t${text}`,
  'months.txt': (name, text, m) => `23 Oct 2026, 14.${m} - ${name}: ${text}`,
  'discord.txt': (name, text, m) => `[10/23/2026 2:${m} PM] ${name}\n${text}\n`,
  'telegram.txt': (name, text, m) => `${name}, [23.10.2026 14:${m}]\n${text}\n`,
  'imessage.txt': (name, text, m) => `Oct 23, 2026  2:${m}:00 PM\n${name}\n${text}\n`,
  'page.html': (name, text, m) => `<h2>${name}</h2><p>${text}</p><p>Oct 23, 2026 2:${m} pm</p>`,
  'telegram.html': (name, text) => `<div class="from_name">${name}</div><div class="text">${text}</div>`,
  'backup.xml': (name, text) => `<sms protocol="0" address="${name}" body="${text}" />`,
  'threads.jsonl': (from, text) => JSON.stringify({ messages: [{ from, text, date: '2026-10-23' }] }),
};

test('chat exports that no reader understands are skipped with the remedy', async (t) => {
  for (const [name, line] of Object.entries(others))
    for (const first of ['Ada', phone]) {
      const { texts, reasons } = await readFiles(t, { [name]: logOf(line, first) });
      assert.deepEqual(texts, [], `${name} ${first}`);
      assert.match(reasons.join(), /a chat export in an unsupported format: .*convert it to JSON Lines/);
    }
});

test('logs, minutes, subtitles, plays, verses and price lists are no chat exports', async (t) => {
  for (const line of [
    (_, __, m) => `2026-10-23 14:${m}:00 ${m % 2 ? 'INFO' : 'ERROR'}: wheel ${m}`,
    (_, __, m) => `Oct 23 14:${m}:00 mill ${m % 2 ? 'kernel' : 'cron'}: wheel ${m}`,
    (name, text, m) => `${m}\n00:${m}:00,000 --> 00:${m}:02,000\n${name}: ${text}\n`,
    (_, __, m) => `10:${m} ${m % 2 ? 'Decision' : 'Action'}: Ben repairs wheel ${m}.`,
    (_, __, m) => `2026-10-${m} 12:00 ${m % 2 ? 'Fixed' : 'Added'}: wheel ${m}`,
    (name, text) => `${name}: ${text}`,
    (name, text, m) => `3:${m} And ${name} spoke ${'long '.repeat(m - 10)}and said, ${text}`,
    (name, _, m) => `${name} paid 3.${m} for flour.`,
    (name, _, m) => `| ${name} Miller | 3.${m} |`,
  ] satisfies Line[])
    assert.deepEqual((await readFiles(t, { 'a.txt': logOf(line) })).reasons, [], logOf(line));
});
