import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FactError } from '@murmuration/base';
import type { NewestModel } from '@murmuration/run';
import { chatOperations } from '@murmuration/run';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import type { WriteOptions, Writer } from '@murmuration/training';
import { chat } from '../../src/chat/chat.ts';
import type { Turns } from '../../src/chat/turns.ts';

/** A form for conversations: a letter for who speaks, and a line. */
const conversing: Tokenizer = {
  ...byteTokenizer,
  arrange: (turns) =>
    turns.flatMap(({ role, content }) => [
      { tokens: byteTokenizer.encode(`${role[0]}:`), isLearned: false },
      { tokens: byteTokenizer.encode(`${content}\n`), isLearned: role === 'assistant' },
    ]),
  generationPrompt: (turns) =>
    Uint16Array.of(
      byteTokenizer.begin,
      ...byteTokenizer.encode(`${turns.map(({ role, content }) => `${role[0]}:${content}\n`).join('')}a:`),
    ),
};

interface Told {
  readonly prompts: string[];
  readonly options: WriteOptions[];
  readonly notes: string[];
  text: string;
}

/** Has a chat with a model that always says the same, and that learns after the first answer. */
async function have(
  said: readonly string[],
  {
    tokenizer = conversing,
    answer = 'yes',
    reasoning = '',
    context = 64,
    areTyped = false,
    system = undefined as string | undefined,
    parts = undefined as string[] | undefined,
  } = {},
): Promise<Told> {
  const told: Told = { prompts: [], options: [], notes: [], text: '' };
  let round = 6;
  let stopping = new AbortController();
  const writer: Writer = {
    context,
    async write([prompt], options) {
      const tokens = prompt?.tokens ?? [];
      if (tokens.length >= context && !options.slides) throw new FactError('too long', { code: 'too-long' });
      told.prompts.push(tokenizer.decode(tokens));
      told.options.push(options);
      round = 7;
      for (const letter of reasoning) options.onReasoning?.(letter, 0);
      options.onText?.(answer, 0);
      if (said.includes('stop')) stopping.abort();
      options.signal?.throwIfAborted();
      return [{ text: answer, tokens: answer.length, ending: 'end' }];
    },
    close: async () => undefined,
  };
  const model: NewestModel = {
    name: 'common model',
    newest: async ({ part = parts?.[0] } = {}) => ({ writer, tokenizer, ...(parts ? { part } : { round }) }),
    ...(parts && { parts: () => parts }),
    close: async () => undefined,
  };
  const left = [...said];
  const turns: Turns = {
    areTyped,
    next: async () => left.shift(),
    during(work) {
      stopping = new AbortController();
      return work(stopping.signal);
    },
    close: () => undefined,
  };
  const output = {
    write(text: string) {
      told.text += text;
    },
  };
  const { createChat } = await chatOperations();
  const conversation = await createChat(model, { system, temperature: 0.5 });
  await chat({ conversation, turns, output, note: (line) => told.notes.push(line) });
  return told;
}

describe('a chat', () => {
  test('prints reasoning beside the answers', async () => {
    const { notes, text } = await have(['a'], {
      tokenizer: { ...conversing, separatesReasoning: true },
      reasoning: 'Well.\n\nSo.',
    });
    assert.deepEqual([notes, text], [['thinking: Well.', 'thinking: So.'], 'yes\n']);
  });

  test('remembers what was said, and tells when the model has learned', async () => {
    const { prompts, notes, text } = await have(['a', '', 'b', '/new', 'constructor', '/exit', 'd'], {
      system: 'be kind',
    });
    assert.deepEqual(prompts, [
      's:be kind\nu:a\na:',
      's:be kind\nu:a\na:yes\nu:b\na:',
      's:be kind\nu:constructor\na:',
    ]);
    assert.equal(text, 'yes\nyes\nyes\n');
    assert.deepEqual(notes, ['round 7', 'new conversation']);
  });

  test('lets the part answer that /part names, until /part alone', async () => {
    const { notes, prompts } = await have(['a', '/part wolof', 'b', '/part tamil', 'c', '/part', 'd'], {
      parts: ['trunk', 'wolof'],
    });
    assert.deepEqual(notes, [
      'the trunk alone',
      'part wolof',
      'Unknown part tamil. Choose from: trunk, wolof.',
      'the trunk alone',
    ]);
    assert.equal(prompts.length, 4);
  });

  test('forgets its first turns when there is no room for them', async () => {
    const { prompts, notes } = await have(['a'.repeat(16), 'b'.repeat(16), 'c'.repeat(16)], { context: 64 });
    assert.equal(prompts.at(-1), `u:${'b'.repeat(16)}\na:yes\nu:${'c'.repeat(16)}\na:`);
    assert.match(notes.join(), /context is full: dropped the first 2 turns/);
  });

  test('keeps what was said of an answer that is stopped', async () => {
    const { prompts } = await have(['stop', 'b']);
    assert.equal(prompts[1], 'u:stop\na:yes\nu:b\na:');
  });

  test('goes on after a turn that is too long where somebody types, and else ends', async () => {
    const said = ['a'.repeat(99), 'b'];
    const { prompts, notes } = await have(said, { areTyped: true });
    assert.deepEqual([prompts, notes], [['u:b\na:'], ['too long']]);
    await assert.rejects(have(said), { code: 'too-long' });
  });

  test('knows its commands', async () => {
    const { notes, prompts } = await have(['/round', '/help', '/old'], { areTyped: true });
    assert.equal(notes[0], 'common model, round 6');
    assert.match(notes.at(-1) ?? '', /Unknown command \/old\. Use \/new, \/round, \/help or \/exit/);
    assert.deepEqual(prompts, []);
  });

  test('is a text on which both write where the model has no form for conversations', async () => {
    const { prompts, options, notes } = await have(['Once', '', 'Then'], { tokenizer: byteTokenizer });
    assert.deepEqual(prompts, ['Once', 'Onceyes', 'Onceyesyes\nThen']);
    assert.deepEqual([options[0]?.slides, options[0]?.tokensMax], [true, 200]);
    assert.match(notes[0] ?? '', /no chat template, so it continues your text/);
  });
});
