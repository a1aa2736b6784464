import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { byteTokenizer, type Tokenizer, type Turn } from '@murmuration/tokenizer';
import { measureTexts } from '../../src/prepare/measure-texts.ts';

const arrange = (turns: readonly Turn[]) =>
  turns.map(({ role, content }) => ({
    tokens: byteTokenizer.encode(content),
    isLearned: role === 'assistant',
  }));
const tokenizer: Tokenizer = { ...byteTokenizer, arrange, applyChatTemplate: arrange };

function folderOf(t: TestContext, files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-measure-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

const line = (question: string, answer: string): string =>
  `${JSON.stringify({
    messages: [
      { role: 'user', content: question },
      { role: 'assistant', content: answer },
    ],
  })}\n`;

test('measureTexts counts little data exactly', async (t) => {
  const files = { 'a.jsonl': line('Where is it?', 'Here.') + line('Who?', 'Ada.'), 'b.txt': 'Plain text.' };
  assert.deepEqual(await measureTexts({ paths: [folderOf(t, files)], tokenizer }), {
    conversations: 2,
    lengths: [7, 16],
    conversationTokens: 23,
    learnedTokens: 9,
    textTokens: 11,
    isExact: true,
  });
  await assert.rejects(measureTexts({ paths: [folderOf(t, { 'a.txt': '' })] }), { name: 'DocumentsError' });
});

test('measureTexts estimates much data from a bounded sample of its beginning', async (t) => {
  const folder = folderOf(t, {
    'a.jsonl': line('Why? '.repeat(180), 'So. '.repeat(25).trim()).repeat(45_000),
  });
  const { conversations, lengths, learnedTokens, isExact } = await measureTexts({
    paths: [folder],
    tokenizer,
  });
  assert.ok(!isExact && lengths.length < 300);
  assert.ok(Math.abs(conversations / 45_000 - 1) < 0.1, `${conversations}`);
  assert.ok(Math.abs(learnedTokens / conversations - 99) < 0.1);
});
